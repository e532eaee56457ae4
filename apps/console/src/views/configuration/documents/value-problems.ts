import type { Problem } from '../../../common/api/problem.js';
import type { ValueProblem } from '../../../common/editor/code-editor.js';

/** What the platform says is wrong with a document, by the values in it. What is about other documents is named. */
export function valueProblems(
  { errors, message }: Pick<Problem, 'errors' | 'message'>,
  document: string,
): readonly ValueProblem[] {
  if (errors.length === 0) return [{ pointer: '', message }];
  return errors.map((error) => {
    const slash = error.field.indexOf('/');
    const [name, pointer] = slash < 0 ? [error.field, ''] : [error.field.slice(0, slash), error.field.slice(slash)];
    // The schema of all documents together is called *.
    const isHere = name === document || name === '*' || name.startsWith('changes[');
    return { pointer: isHere ? pointer : '', message: isHere ? error.message : `${name}${pointer} ${error.message}` };
  });
}
