// Words the refusals that several steps of a level's import share.
//
// Each message is one or more sentences without the level's own file name. `level-files.ts` puts that in front.
import { InvalidInputError } from '../../base/errors.ts';
import { shortened } from '../../base/shortened.ts';

const NAME_CHARS_MAX = 80;

/** An optional package isn't installed. Unlike other refusals, it can end without a change of the level's files. */
export class MissingPackagesError extends InvalidInputError {}

export function damaged(why: string): InvalidInputError {
  return new InvalidInputError(`It's damaged or half written: ${why}. Export it again.`);
}

/** Names a node as the editor shows it. */
export function labelOf({ name }: { readonly name: string }): string {
  return name === '' ? 'a node without a name' : `"${shortened(name, NAME_CHARS_MAX)}"`;
}

export function nodeFault(node: { readonly name: string }, what: string): InvalidInputError {
  return new InvalidInputError(`${node.name === '' ? 'A node without a name' : `The node ${labelOf(node)}`} ${what}`);
}
