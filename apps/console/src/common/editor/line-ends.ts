/** An editor must give back the line ends that it was given. It shows mixed ones as characters, and edits the others as plain lines. */
export function lineEndOf(text: string): '\n' | '\r\n' | 'mixed' {
  if (!text.includes('\r')) return '\n';
  return /[\r\n]/.test(text.replaceAll('\r\n', '')) ? 'mixed' : '\r\n';
}
