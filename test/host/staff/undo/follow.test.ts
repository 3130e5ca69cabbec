// An exploit that is followed through the audit logs of several shards, whose players' goods travel between them.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, holdings as purses, world } from '../../../../src/index.ts';
import { follow } from '../../../../src/host/staff/undo/follow.ts';
import { linesInOrder, type ReadMore } from '../../../../src/host/audit/lines-in-order.ts';
import type { AuditLine } from '../../../../src/wire/staff/audit-log.ts';
import type { HoldingsView } from '../../../../src/wire/calls/calls.ts';
import { onlyThese } from '../../../../src/world/core/feature-versions.ts';
import { createVersionedMachine } from '../../../../src/world/group-machine.ts';
import { Taint } from '../../../../src/system/taint/taint.ts';
import { HUB, LinkedShards, SECOND, THIRD } from '../../../support/linked-shards.ts';

const studio = world({
  bounty: feature('linearizable', { holdings: purses }).commands({
    claim: ({ holdings, player }) => void holdings.earn(player, 5_000),
  }),
});

/** Pages of two lines, so that logs are read by turns. */
function pagesOf(lines: readonly AuditLine[]): ReadMore {
  let at = 0;
  return async () => {
    const page = lines.slice(at, at + 2);
    at += 2;
    return page.length === 0 ? undefined : page;
  };
}

test('goods that travel between shards have not changed hands', async () => {
  const written = new Map<string, AuditLine[]>();
  const shards = new LinkedShards(studio, (features, here) => {
    const lines: AuditLine[] = [];
    written.set(here?.name ?? '', lines);
    return createVersionedMachine(onlyThese(features), here ?? assert.fail(), undefined, (line) => lines.push(line))
      .machine;
  });
  for (const [player, home] of [
    [1, SECOND],
    [2, THIRD],
    [3, HUB],
  ] as const)
    assert.equal(shards.enter(player, home).kind, 'done');
  const play = (player: number, call: string, args: unknown = null): void => {
    assert.equal(shards.play(player, call, args).kind, 'done', call);
    shards.settle();
  };
  for (let time = 0; time < 3; time++) play(1, 'bounty.claim');
  play(1, 'trade.give', { to: 2, gold: 9_000, items: [] });
  play(2, 'trade.give', { to: 3, gold: 4_000, items: [] });
  play(3, 'trade.give', { to: 1, gold: 10, items: [] });
  const logs = (): ReadonlyMap<string, ReadMore> =>
    new Map(
      [...written].flatMap(([log, lines]) =>
        lines.some(({ moves }) => moves.length > 0) ? [[log, pagesOf(lines)]] : [],
      ),
    );
  assert.equal(logs().size, 3);

  const cause = { fromMs: 0, toMs: Infinity, call: 'bounty.claim', rightful: 50 };
  const taint = new Taint(cause);
  for await (const page of linesInOrder(logs())) for (const line of page) taint.take(line);
  const has = (player: number): number => (shards.look(player) as { readonly value: HoldingsView }).value.gold;
  assert.deepEqual(
    [1, 2, 3].map((player) => taint.of(player).gold),
    [1, 2, 3].map(has),
  );

  const { made, suspects, sources } = await follow(logs(), cause);
  assert.equal(made, 3 * 4_950);
  assert.deepEqual(
    suspects.map(({ player, verdict }) => [player, verdict]),
    [
      [1, 'guilty'],
      [2, 'perhaps'],
      [3, 'perhaps'],
    ],
  );
  assert.equal(sources[0]?.call, 'bounty.claim');
});

test('the sources name every call that made goods, largest first', async () => {
  const lines = [1, 2, 3, 4, 5, 6].map((order) => {
    const moves = [{ from: 0, to: 7, gold: order, isLocked: false }];
    return { order, atMs: 1, call: `loot.drop${order}`, player: 7, moves } as unknown as AuditLine;
  });
  const cause = { fromMs: 0, toMs: 9, call: 'loot.other', rightful: 0 };
  const { sources } = await follow(new Map([['economy', pagesOf(lines)]]), cause);
  assert.deepEqual(
    sources.map(({ gold }) => gold),
    [6, 5, 4, 3, 2, 1],
  );
});
