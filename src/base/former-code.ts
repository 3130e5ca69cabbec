// Says whether the code that loads now is former code: code that a release up to 0.4.0 has kept.
//
// A stored world must open with the code that it has. So checks that came later judge only new files, and former code
// keeps the stock features and the welcome that it got without options. Rules have one meaning, and never ask here.
import { InvalidInputError } from './errors.ts';

let isFormer = false;

/** Call it only while a world file loads, such as from `world()`. */
export function isLoadingFormerCode(): boolean {
  return isFormer;
}

/** Throws `InvalidInputError`, unless a stored world already runs the loading code. */
export function refuseNewCode(sentence: string): void {
  if (!isFormer) throw new InvalidInputError(sentence);
}

/** Starts a load, which may take several turns. Call the result when the load has ended. */
export function enterLoad(ofFormerCode: boolean): () => void {
  const before = isFormer;
  isFormer = ofFormerCode;
  return () => void (isFormer = before);
}
