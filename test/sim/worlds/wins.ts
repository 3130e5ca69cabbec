// A studio's feature whose table and columns can have any names: players win prizes, and a timer pays each of them.
//
// `sim/steps/rename-scenario.ts` publishes it under one set of names after another.
import { feature, t, table } from '../../../src/authoring/index.ts';
import { takes } from '../../../src/authoring/builder/takes.ts';
import { world } from '../../../src/authoring/world.ts';
import type { Feature } from '../../../src/world/core/feature.ts';

export interface WinNames {
  readonly table: string;
  readonly tableWas?: string;
  /** The column that the timer waits for. */
  readonly time: string;
  readonly timeWas?: string;
  /** The column that counts how often a prize was paid. */
  readonly paid?: string;
  readonly paidWas?: string;
}

const WAIT_MS_MAX = 1_000;

/** `lottery.win` returns the prize's number. `lottery.paid` returns how often each prize was paid. */
export function winsFile(names: WinNames): readonly Feature[] {
  // The compiler sees one set of names, and the world gets the given ones.
  const [part, time, paid] = [names.table as 'wins', names.time as 'paysAt', (names.paid ?? 'paid') as 'paid'];
  const wins = table({
    id: t.id,
    [time]: renamed(t.time, names.timeWas),
    [paid]: renamed(t.int.default(0), names.paidWas),
  });
  const lottery = feature('linearizable', { [part]: renamed(wins, names.tableWas) })
    .commands({
      win: takes(
        { inMs: t.int(-WAIT_MS_MAX, WAIT_MS_MAX) },
        (call, { inMs }) => call[part].insert({ [time]: call.now + inMs }).id,
      ),
    })
    .queries({ paid: (call) => call[part].all().map((row) => row[paid]) })
    .at(`${part}.${time}`, (call, row) => void call[part].update(row.id, { [paid]: row[paid] + 1 }));
  return world({ lottery });
}

function renamed<Named extends { was(name: string): Named }>(named: Named, was: string | undefined): Named {
  return was === undefined ? named : named.was(was);
}
