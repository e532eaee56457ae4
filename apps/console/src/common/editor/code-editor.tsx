import { linter, lintGutter } from '@codemirror/lint';
import { Compartment, EditorState, Transaction } from '@codemirror/state';
import { EditorView } from '@codemirror/view';
import { basicSetup } from 'codemirror';
import { useEffect, useRef } from 'react';
import { lookOf } from './editor-look.js';
import { lineEndOf } from './line-ends.js';
import { placeOf, syntaxProblems, type TextFormat } from './locate.js';

/** What is wrong with a value. */
export interface ValueProblem {
  /** A JSON pointer. */
  readonly pointer: string;
  readonly message: string;
}

/** An editor for a document. */
export interface CodeEditorProps {
  /** Names the editor for screen readers. */
  readonly label: string;
  readonly value: string;
  readonly format: TextFormat;
  /** Without it, the text is only shown. */
  readonly onChange?: (value: string) => void;
  /** Asked when the text can be read and no key was pressed for a moment. */
  readonly check?: (value: string) => Promise<readonly ValueProblem[]>;
}

const CHECK_DELAY_MS = 400;

/** An editor with colours that marks what is wrong at its line. Import it by `lazy`: it is large. */
export default function CodeEditor({ label, value, format, onChange, check }: CodeEditorProps): React.JSX.Element {
  const target = useRef<HTMLDivElement>(null);
  const view = useRef<EditorView>(undefined);
  const look = useRef(new Compartment());
  const lineEnd = lineEndOf(value);
  const isMixed = lineEnd === 'mixed';
  const latest = useRef({ check, format, lineEnd, onChange });
  latest.current = { check, format, lineEnd, onChange };
  const isEditable = onChange !== undefined;
  useEffect(() => {
    if (target.current === null) return undefined;
    const made = new EditorView({
      parent: target.current,
      state: EditorState.create({
        extensions: [
          basicSetup,
          isMixed ? EditorState.lineSeparator.of('\n') : [],
          look.current.of([]),
          EditorState.readOnly.of(!isEditable),
          EditorView.editorAttributes.of({ 'data-editable': `${isEditable}` }),
          EditorView.contentAttributes.of({ 'aria-label': label, tabindex: '0' }),
          EditorView.updateListener.of((update) => {
            const isTyped = update.transactions.some((each) => each.docChanged && !each.annotation(Transaction.remote));
            if (isTyped) latest.current.onChange?.(textOf(update.state, latest.current.lineEnd));
          }),
          isEditable
            ? [
                lintGutter(),
                linter((editor) => problemsOf(editor.state.doc.toString(), latest.current), { delay: CHECK_DELAY_MS }),
              ]
            : [],
        ],
      }),
    });
    view.current = made;
    return () => made.destroy();
  }, [isEditable, isMixed, label]);
  useEffect(() => {
    view.current?.dispatch({ effects: look.current.reconfigure(lookOf(format)) });
  }, [format, isEditable, isMixed, label]);
  useEffect(() => {
    const editor = view.current;
    if (editor === undefined || textOf(editor.state, lineEnd) === value) return;
    // Nobody has typed this text, so it is no change of the draft, and Ctrl+Z does not take it back.
    const annotations = [Transaction.remote.of(true), Transaction.addToHistory.of(false)];
    editor.dispatch({ changes: { from: 0, to: editor.state.doc.length, insert: value }, annotations });
  }, [value, isEditable, label, lineEnd]);
  return <div ref={target} />;
}

const textOf = ({ doc }: EditorState, lineEnd: string): string =>
  doc.sliceString(0, doc.length, lineEnd === '\r\n' ? lineEnd : '\n');

async function problemsOf(
  text: string,
  { check, format }: Pick<CodeEditorProps, 'check' | 'format'>,
): Promise<{ from: number; to: number; severity: 'error'; message: string }[]> {
  const unreadable = syntaxProblems(text, format);
  const found =
    unreadable.length > 0 || check === undefined
      ? unreadable
      : (await check(text)).map(({ message, pointer }) => ({ ...placeOf(text, format, pointer), message }));
  return found.map((problem) => ({
    from: Math.min(problem.from, text.length),
    to: Math.min(problem.to, text.length),
    message: problem.message,
    severity: 'error',
  }));
}
