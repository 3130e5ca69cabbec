// A studio's feature whose state is one table, by any plan: lots that players put in and take out.
import { done, rejected } from '../../src/base/errors.ts';
import { shape } from '../../src/wire/calls/call-shape.ts';
import { integer, nothing, object, text } from '../../src/wire/schema.ts';
import { describedVersion } from '../../src/world/core/feature-versions.ts';
import { command, type Feature, query } from '../../src/world/core/feature.ts';
import { ofTables, type TablesState } from '../../src/world/tables/of-tables.ts';
import { Table } from '../../src/world/tables/table.ts';
import { UndoLog } from '../../src/world/tables/undo-log.ts';
import { type DrawnPlan, drawnRow } from './changing-plans.ts';

interface Shop extends TablesState {
  readonly lots: Table;
  readonly tables: readonly Table[];
}

const number = integer(0, Number.MAX_SAFE_INTEGER);
export const put = shape(object({ lot: number, value: number }), number, ['no-such-lot']);
export const take = shape(object({ lot: number }), number, ['no-such-lot']);
export const columns = shape(nothing, text(0, 1_000), []);

/** `name`: what it is called in its world. */
export function shopFeature(drawn: DrawnPlan, o: Partial<Feature> = {}): Feature {
  const { plan } = drawn;
  const saved = Object.entries(plan.columns).map(([name, schema]) => [name, schema.form?.kind]);
  const create = (): Shop => {
    const undoLog = new UndoLog();
    const lots = new Table(plan, undoLog);
    return { undoLog, lots, tables: [lots] };
  };
  const feature: Feature<Shop> = {
    name: 'shop',
    promise: 'linearizable',
    version: describedVersion(JSON.stringify(saved)),
    needs: [],
    ...ofTables(create),
    tables: ({ tables }) => tables,
    advance() {},
    commands: {
      put: command('player', put, ({ lots }: Shop, { lot, value }) => {
        const { lot: _, ...changes } = drawnRow(drawn, lot, value);
        if (lots.has(lot)) lots.update(lot, changes);
        else lots.insert({ lot, ...changes });
        // A call that throws leaves nothing behind.
        if (value % 10 === 9) throw new Error('nobody wants it');
        return done(lots.size);
      }),
      take: command('player', take, ({ lots }: Shop, { lot }) =>
        lots.delete(lot) ? done(lots.size) : rejected('no-such-lot'),
      ),
    },
    // By these it can be told which rules decide, and that every row has them.
    queries: {
      columns: query('player', columns, ({ lots }: Shop) => {
        const known = new Set(Array.from(lots, (row) => Object.keys(row).join()));
        return done([...known].join(' or '));
      }),
    },
  };
  return { ...(feature as Feature), ...o };
}
