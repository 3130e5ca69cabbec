// Answers the dashboard's question about the designers' data that a world runs with.
import { keptDataTables } from '../../adapters/node/code/kept-data.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import type { TablesAnswer } from '../../wire/page/table-questions.ts';
import { codeFolder } from '../core/kept-code.ts';
import type { World } from '../core/world-folder.ts';

/** It reads the code that the world keeps, because the studio's files may have changed since the last publish. */
export function dataTablesOf({ folder, own }: Pick<World, 'folder' | 'own'>): TablesAnswer {
  try {
    return { kind: 'data-tables', tables: own === undefined ? [] : keptDataTables(codeFolder(folder), own.digest) };
  } catch (cause) {
    if (!(cause instanceof StartError)) throw cause;
    return { kind: 'data-tables', tables: [], trouble: cause.message };
  }
}
