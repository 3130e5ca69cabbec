// Builds a feature in which a log keeps what its leader has told it about the topology.
//
// `$realms` and `$routes` are such features. They have no due work, and show nothing of a player's play.
import { ofTables, type TablesState } from '../tables/of-tables.ts';
import type { Feature } from './feature.ts';
import { isIdle } from './idle-promise.ts';

export function lessonFeature<State extends TablesState>(
  createState: () => State,
  own: Pick<Feature<State>, 'name' | 'promise' | 'commands' | 'queries' | 'events'>,
): Feature<State> {
  const { create, save, slices, load, undoLog } = ofTables(createState);
  return {
    ...own,
    stockName: own.name,
    stockTraits: { personal: { showsNoPlay: true } },
    version: 1,
    needs: [],
    create,
    save,
    slices,
    load,
    undoLog,
    advance() {},
    [isIdle]: () => true,
  };
}
