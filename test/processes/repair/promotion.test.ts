// A region outlives a primary that loses its copies: one of them is appointed, and who lost something is told.
import assert from 'node:assert/strict';
import test from 'node:test';
import type { RegionLost } from '../../../src/client/index.ts';
import type { RegionView, WorldView } from '../../../src/host/status/view.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import { untilNight } from '../../support/nightly.ts';
import { GATEWAYS, player, valueOf } from '../../support/players.ts';
import { allUp, end, folderOf, order, until, up } from '../../support/real-world.ts';

const CUT = {
  kind: 'partition',
  sides: 'eu / asia,na-east',
  fault: { cut: 'silent', delayMs: 0, jitterMs: 0, lossPerMille: 0 },
} as const;

const eu = ({ regions }: WorldView): RegionView =>
  regions.find(({ region }) => region === 'eu') ?? assert.fail('there is a region eu');
const isSettled = (view: WorldView): boolean => {
  const { isSought, primary, copies } = eu(view);
  return !isSought && primary !== undefined && copies.every(({ isHealthy }) => isHealthy);
};

test(
  'who loses his gateway with the primary is told elsewhere what of his is lost',
  { skip: untilNight },
  async (t) => {
    const basePort = await freeBasePort();
    const world = up(t, folderOf(t), '--port', `${basePort}`);
    const { epoch } = eu(await until(world, (view) => allUp(view) && isSettled(view)));
    const ports = [basePort + GATEWAYS.eu, basePort + GATEWAYS['na-west']];
    const unlucky = await player(t, { name: 'unlucky', ports });
    const say = (ack: 'one' | 'quorum') =>
      unlucky.call('chat.say', { channel: 'region', text: ack }, { region: 'eu', ack });
    const kept = await say('quorum');
    const reported = Promise.withResolvers<RegionLost>();
    unlucky.onRegionLost(reported.resolve);
    await order(world, CUT);
    // The node hears of the fault before it is asked how it is.
    await until(world, allUp);
    const lost = await say('one');
    assert.ok(kept.kind === 'done' && lost.kind === 'done', JSON.stringify([kept, lost]));
    await order(world, { kind: 'kill', nodes: ['eu'] });
    const { region, from, to, epoch: of } = await reported.promise;
    assert.deepEqual([region, of, to], ['eu', epoch, lost.order]);
    assert.ok(from > (kept.order ?? 0) && from <= to, JSON.stringify({ from, to }));
    assert.equal(await end(world, 'SIGTERM'), 0);
  },
);

test(
  'a primary that its copies do not hear has a successor, though every witness hears it',
  { skip: untilNight },
  async (t) => {
    const basePort = await freeBasePort();
    const world = up(t, folderOf(t), '--port', `${basePort}`);
    const { epoch } = eu(await until(world, (view) => allUp(view) && isSettled(view)));
    const patient = await player(t, { name: 'patient', ports: [basePort + GATEWAYS['na-west']] });
    await order(world, CUT);
    const options = { region: 'eu', ack: 'quorum' } as const;
    valueOf(await patient.call('chat.say', { channel: 'region', text: 'hello' }, options));
    const now = eu(await until(world, (view) => !eu(view).isSought));
    assert.notEqual(now.primary, 'eu');
    assert.ok(now.epoch > epoch);
    assert.equal(now.copies.find(({ name }) => name === 'eu')?.isHealthy, false);
    await order(world, { kind: 'heal' });
    await until(world, (view) => eu(view).copies.every(({ isHealthy }) => isHealthy));
    assert.equal(await end(world, 'SIGTERM'), 0);
  },
);
