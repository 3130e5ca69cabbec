// The manual's potions in a real world: real spaces report their players, and the economy finds a player's region.
import assert from 'node:assert/strict';
import test from 'node:test';
import { fileURLToPath } from 'node:url';
import { connect } from '../../../src/client/index.ts';
import type potions from '../../../examples/potions.ts';
import { untilNight } from '../../support/nightly.ts';
import { urlOf, valueOf } from '../../support/players.ts';
import { allUp, promote, until, upSmall } from '../../support/real-world.ts';
import { PATIENCE_MS, waitUntil } from '../../support/wait-until.ts';

const WORLD = fileURLToPath(import.meta.resolve('../../../examples/potions.ts'));
const PARIS = { lat: 488_566_000, lon: 23_522_000 };

test(
  'a player joins a region, stays through a failover, is healed there, and leaves',
  { skip: untilNight },
  async (t) => {
    const { world, basePort } = await upSmall(t, '--world', WORLD);
    await until(world, allUp);
    const patience = { deadlineMs: PATIENCE_MS, unavailableMs: PATIENCE_MS };
    const me = await connect<typeof potions>(urlOf(basePort + 5), patience).enter({
      name: 'ann',
      password: 'long enough',
    });
    t.after(() => me.session.close());
    const outside = await me.field.rest();
    assert.equal(outside.kind === 'rejected' && outside.reason, 'not-here');
    valueOf(await me.position.enter(PARIS));
    assert.equal(valueOf(await me.field.rest()), 61);
    await promote(world, 'east', 'spare');
    assert.equal(valueOf(await me.field.rest()), 62);
    valueOf(await me.potions.drink());
    await waitUntil('the potion heals', async () => valueOf(await me.field.hp()) === 102);
    await me.position.leave();
    await waitUntil('the player has left', async () => {
      const hp = await me.field.hp();
      return hp.kind === 'rejected' && hp.reason === 'not-here';
    });
  },
);
