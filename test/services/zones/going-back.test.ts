// A restore, an accepted loss and a backup neither double nor lose the rows that move between a region and its zone.
import assert from 'node:assert/strict';
import test from 'node:test';

import { openFolder } from '../../../src/adapters/node/files/disk.ts';
import { copiesOf, findRestorable } from '../../../src/host/checkpoints/restoring.ts';
import { forgottenMoves } from '../../../src/host/repair/forgotten-moves.ts';
import { saveWorld } from '../../../src/host/core/world-folder.ts';
import { rewindToBackup } from '../../../src/services/topology/rewind.ts';
import { nodePlan } from '../../../src/services/topology/topology.ts';
import type { VirtualDisk } from '../../../src/sim/machine/disk.ts';
import { FIND_PERSONAL, type PersonalPage } from '../../../src/wire/personal.ts';
import { BossFight } from '../../support/boss-fight.ts';
import { northOfEdge, SPLIT, ZONE } from '../../support/edge-world.ts';
import { untilNight } from '../../support/nightly.ts';
import { studioFolder } from '../../support/studio-folder.ts';

test('neither `restore` nor `promote --accept-loss` takes a log back past a move', async (t) => {
  const fight = await BossFight.begin(10_000);
  const { world } = fight;
  const lastOf = (log: string): number => Math.max(...[...world.copiesOf(log).values()].map(({ last }) => last));
  const undivided = lastOf('eu');
  assert.equal(await fight.change(SPLIT), 'done');
  await fight.finished();
  const zone = world.planOf(ZONE) ?? assert.fail();
  const [primary, behind] = zone.copies
    .filter((id) => id !== world.primaryOf('eu'))
    .map((id) => nodePlan(world.latestTopology, id));
  assert.ok(primary !== undefined && behind !== undefined);
  const promote = (node: string): string | undefined => {
    const statuses = new Map(
      [...world.nodes].map(([id, each]) => [nodePlan(world.latestTopology, id).name, each.status()]),
    );
    return forgottenMoves(world.latestTopology, statuses, { region: ZONE, node });
  };
  assert.equal(promote(behind.name), undefined);
  const divided = lastOf(ZONE);
  world.network.cut(primary.id, behind.id);
  const isRefused = (): boolean => promote(behind.name) !== undefined;
  await fight.operate('raid.summon', { place: northOfEdge(-500) }, ZONE);
  await fight.until('the copy lacks a move', isRefused);
  assert.match(promote(behind.name) ?? '', /^Refused: .* and eu remember different moves.*up --backup/);
  assert.equal(promote(primary.name), undefined);

  const stored = { folder: studioFolder(t), basePort: 7_400, topology: world.latestTopology };
  saveWorld(stored);
  const restore = (log: string, sequence: number): string => {
    for (const { id, copy } of copiesOf(stored, world.planOf(log) ?? assert.fail())) {
      const [from, to] = [world.copyDisks.get(`${id}/${log}`) ?? assert.fail(), openFolder(copy)];
      for (const name of from.names()) to.publish(name, [from.read(name)]);
    }
    const wanted = { target: { kind: 'sequence', sequence }, code: { features: world.features } } as const;
    const found = findRestorable(stored.folder, log, wanted);
    return found.kind === 'refused' ? found.sentence : found.kind;
  };
  for (const [log, sequence] of [
    ['eu', undivided],
    [ZONE, divided],
  ] as const) {
    const [, movedAt] = /rows would be doubled or lost\. Restore entry (\d+) /.exec(restore(log, sequence)) ?? [];
    assert.match(restore(log, Number(movedAt) - 1), /^Nothing was restored/);
    assert.equal(restore(log, Number(movedAt)), 'found');
  }
});

/** Copies the disks as they are now. The result puts the copies in their place. */
function saved<Key>(disks: Map<Key, VirtualDisk>): () => void {
  const copies = [...disks].map(([key, disk]) => [key, disk.killed()] as const);
  return () => copies.forEach(([key, disk]) => disks.set(key, disk));
}

for (const afterMs of [0, 205, 411]) {
  test(`a backup from ${afterMs} ms into a split has each row once`, { skip: untilNight }, async () => {
    const fight = await BossFight.begin(10_000);
    const { world, fighters } = fight;
    assert.equal(await fight.change(SPLIT), 'done');
    await fight.until('the zone runs', () => world.primaryOf(ZONE) !== undefined);
    const atMs = world.clock.monotonicMs() + afterMs - (afterMs % 20);
    await fight.until('it is time', () => world.clock.monotonicMs() >= atMs);
    await world.clock.live(afterMs % 20);
    const confirmed = fighters.map(({ strikes }) => strikes);
    const topology = {
      ...world.latestTopology,
      rewind: rewindToBackup(world.clock.wallMs(), world.clock.wallMs() + 1),
    };
    const ids = [...world.nodes.keys()];
    const putBack = [saved(world.disks), saved(world.copyDisks)];
    for (const id of ids) await world.kill(id);
    for (const put of putBack) put();
    for (const id of ids) world.join(id, topology);
    await world.until('the tile has arrived', () => (world.latestTopology.tiles ?? []).length > 0);
    await world.clock.live(3_000);
    for (const [at, { player }] of fighters.entries()) {
      const rows = [];
      for (const log of ['eu', ZONE])
        rows.push(...((await fight.operate(FIND_PERSONAL, { player, from: null }, log)) as PersonalPage).rows);
      const own = rows.filter(({ of }) => of.startsWith('raid.')).toSorted((a, b) => a.of.localeCompare(b.of));
      assert.deepEqual(
        own.map(({ of }) => of),
        ['raid.fighters', 'raid.wounds'],
      );
      const [strikes, damage] = [own[0]?.row['strikes'], own[1]?.row['damage']];
      assert.equal(strikes, damage);
      assert.ok([0, 1].includes(Number(strikes) - (confirmed[at] ?? 0)));
    }
  });
}
