import { Argument } from '@commander-js/extra-typings';
import { type DefineCommand, notes } from '../../command-line/command-table.js';
import { printLines } from '../../print-lines.js';

// `corral completion` prints a shell's script, and `corral complete` answers it.

/**
 * For bash, without the package bash-completion. Bash divides words at colons, too, so the line is divided here, and what stands before the last colon is taken
 * off the answers. The number behind them is cobra's: 2, no space behind the word; 4, no names of files.
 */
export const BASH_SCRIPT = `# bash completion for corral
_corral() {
  local line=\${COMP_LINE:0:COMP_POINT} words=() current before reply directive value
  read -ra words <<< "$line"
  [[ $line == *[[:space:]] ]] && words+=('')
  current=\${words[\${#words[@]} - 1]}
  reply=$(corral complete -- "\${words[@]:1}" 2> /dev/null)
  directive=\${reply##*:}
  COMPREPLY=()
  while IFS=$'\\t' read -r value _; do
    [[ $value == "$current"* && $value != :* ]] && COMPREPLY+=("$value")
  done <<< "$reply"
  if [[ $current == *[:=]* ]]; then
    before=\${current%"\${current##*[:=]}"}
    COMPREPLY=("\${COMPREPLY[@]#"$before"}")
  fi
  (( \${directive:-0} & 2 )) && compopt -o nospace
  (( \${directive:-0} & 4 )) && compopt +o default
  return 0
}
complete -o default -F _corral corral`;

/** Many a .zshrc loads no completion. The first line is for scripts that are kept in a directory of the fpath. */
const ZSH_HEAD = `#compdef corral
(( $+functions[compdef] )) || { autoload -Uz compinit && compinit }`;

const DESCRIPTION = `Print a script that completes commands, options, znodes and names on Tab. Load it in the
file that your shell reads at its start:

bash: source <(corral completion bash)

zsh: source <(corral completion zsh)

fish: corral completion fish | source`;

/** `corral completion bash|zsh|fish` */
export const completion: DefineCommand = (command) =>
  command
    .description(DESCRIPTION)
    .addArgument(new Argument('<shell>', 'bash, zsh or fish').choices(['bash', 'zsh', 'fish'] as const))
    .addHelpText('after', notes({ examples: ['corral completion bash'] }))
    .action(async (shell) => {
      if (shell === 'bash') return printLines([BASH_SCRIPT]);
      if (shell === 'zsh') await printLines([ZSH_HEAD]);
      const { script } = await import('@bomb.sh/tab');
      script(shell, 'corral', 'corral');
    });

/** What the scripts tell a shell: no space behind the word; no names of files. The numbers are those of cobra's scripts. */
const NO_SPACE = 2;
const NO_FILES = 4;

/** `corral complete -- WORDS`, which the scripts ask. */
export const complete: DefineCommand = (command, line) =>
  command.argument('[words...]', 'the command line so far').action(async (words) => {
    const [{ completeWords }, { ensembleNames }] = await Promise.all([
      import('../../completion/complete-words.js'),
      import('../../completion/ensemble-names.js'),
    ]);
    const found = await completeWords(line, words, ensembleNames);
    const lines =
      found.kind === 'files'
        ? []
        : found.candidates.map(({ description, value }) =>
            description === undefined ? value : `${value}\t${description}`,
          );
    const directive = found.kind === 'files' ? 0 : NO_FILES + (found.isPart === true ? NO_SPACE : 0);
    process.stdout.write([...lines, `:${directive}\n`].join('\n'), () => {
      // A client that still tries to connect would keep the shell waiting.
      process.exit();
    });
  });
