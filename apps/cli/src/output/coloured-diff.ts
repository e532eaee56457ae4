import { styleText } from 'node:util';

/** Writes control characters as escapes, since a terminal would obey them. Tabs and line ends stay. */
export const withoutControls = (text: string): string =>
  text.replace(
    /(?![\t\n]|\r(?:\n|$))[\p{Cc}\p{Bidi_Control}]/gu,
    (character) =>
      `\\${character > '\xff' ? 'u' : 'x'}${character
        .charCodeAt(0)
        .toString(16)
        .padStart(character > '\xff' ? 4 : 2, '0')}`,
  );

/** The lines of a difference as `diff -u` shows them, with colours on a terminal. */
export const colouredDiff = (text: string): string[] =>
  text.split('\n').map((raw) => {
    const line = withoutControls(raw);
    const colour = line.startsWith('+')
      ? 'green'
      : line.startsWith('-')
        ? 'red'
        : line.startsWith('@@')
          ? 'cyan'
          : undefined;
    return colour === undefined ? line : styleText(colour, line, { stream: process.stdout });
  });
