// Refuses a changed world file that seems to rename a log-in service, such as `steam`.
//
// `up` and `publish` call it. A world finds the players of a function in `logIns` by that function's name. Under
// another name, each of them would get a new, empty account. An issuer is found by its address, so its name is free.
import { loadKept } from '../../adapters/node/code/kept-module.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import { codeFolder, isCodeKept } from './kept-code.ts';
import type { FormerWorld } from './world-change.ts';
import type { WorldFile } from './world-file.ts';

/** Throws `StartError`. It judges only a file that the world has never run. */
export function refuseRenamedLogIns(
  {
    folder,
    own,
    inForce = [],
  }: Pick<FormerWorld, 'folder' | 'own'> & { readonly inForce?: readonly string[] | undefined },
  file: WorldFile | undefined,
): void {
  if (own === undefined || file?.code === undefined || [own.digest, ...inForce].includes(file.digest)) return;
  const names = functionsIn(file.logIns);
  if (names.length === 0 || !isCodeKept(folder, own.digest)) return;
  const former = functionsIn(loadKept(codeFolder(folder), own.digest)['logIns']);
  const gone = former.find((name) => !names.includes(name));
  const added = names.find((name) => !former.includes(name));
  if (gone === undefined || added === undefined) return;
  throw new StartError(
    `${file.file} has logIns.${added} in place of logIns.${gone}, so each player of ${gone} would get a new, empty ` +
      `account. Keep the name: write \`${gone}:\` in logIns. If ${added} is another service, publish a file with both first.`,
  );
}

function functionsIn(logIns: unknown): readonly string[] {
  return Object.entries(logIns ?? {}).flatMap(([name, logIn]) => (typeof logIn === 'function' ? name : []));
}
