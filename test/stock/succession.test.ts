// The guild of a banned leader, in the log that has it, while another log decides about the ban.
import assert from 'node:assert/strict';
import test from 'node:test';
import { surroundingsOf } from '../../src/services/topology/surroundings.ts';
import { withAllFeatures } from '../../src/presets/world-topology.ts';
import { seedTopology } from '../../src/services/topology/topology.ts';
import type { Feature } from '../../src/world/core/feature.ts';
import { accounts } from '../../src/system/accounts.ts';
import { guilds } from '../../src/stock/guilds.ts';
import { GUILD_KEPT_MS, moderation } from '../../src/system/moderation.ts';
import { names } from '../../src/system/names.ts';
import { sanctions } from '../../src/system/sanctions.ts';
import { succession } from '../../src/stock/succession.ts';
import { type Answer, AskedGroup } from '../support/asked-group.ts';
import { GUILD } from '../support/linked-logs.ts';
import { LogLinks } from '../support/log-links.ts';

const AUTH = 1;
const DAY_MS = 86_400_000;
const [ANN, BEN, CAT] = [1, 2, 3];

function valueOf<Value>(answer: Answer): Value {
  return answer.kind === 'done' ? (answer.value as Value) : assert.fail(answer.reason);
}

/** A guild that Ann leads, with Ben as an officer and Cat as a member. */
class BannedWorld extends LogLinks {
  readonly auth: AskedGroup;
  readonly guild: AskedGroup;

  constructor() {
    const topology = withAllFeatures(seedTopology({ world: 'banned' }), []);
    const log = (number: number, features: readonly unknown[]): AskedGroup =>
      new AskedGroup(features as readonly Feature[], surroundingsOf(topology, number));
    const [auth, guild] = [
      log(AUTH, [accounts, sanctions, moderation]),
      log(GUILD, [sanctions, names, guilds, succession]),
    ];
    super(
      new Map([
        [AUTH, auth],
        [GUILD, guild],
      ]),
    );
    for (const player of [ANN, BEN, CAT])
      auth.serve('accounts.register', { name: `player-${player}`, credential: new Uint8Array(0), nonce: 'one' });
    const { guild: founded } = valueOf<{ guild: number }>(guild.ask(ANN, 'guilds.found', { name: 'Wolves' }));
    for (const player of [CAT, BEN]) {
      guild.ask(ANN, 'guilds.invite', { player });
      valueOf(guild.ask(player, 'guilds.accept', { guild: founded }));
    }
    valueOf(guild.ask(ANN, 'guilds.promote', { player: BEN }));
    this.auth = auth;
    this.guild = guild;
  }

  ban(player: number, forMs: number | null): void {
    valueOf(
      this.auth.serve('moderation.banLonger', {
        player,
        forMs,
        reason: 'sold gold',
        note: '',
        by: 'mara',
        report: null,
      }),
    );
    this.#learn();
  }

  /** As the leader of the one log has the other know it. */
  #learn(): void {
    this.guild.serve('sanctions.learn', valueOf(this.auth.query(0, 'moderation.changes', { after: 0 })));
  }

  passDays(days: number): void {
    this.wait(days * DAY_MS);
    for (const log of this.logs) log.apply(new Uint8Array(1));
    this.settle();
  }

  get leader(): number {
    return valueOf<{ guild: { leader: { player: number } } }>(this.guild.query(ANN, 'guilds.of', { player: ANN })).guild
      .leader.player;
  }
}

test('the guild of a leader who is banned for long passes on after 14 days', () => {
  const world = new BannedWorld();
  world.ban(ANN, null);
  world.passDays(13);
  assert.equal(world.leader, ANN);
  // A later ban does not begin the time anew.
  world.ban(ANN, 60 * DAY_MS);
  world.passDays(1);
  assert.equal(GUILD_KEPT_MS, 14 * DAY_MS);
  assert.equal(world.leader, BEN);
  for (const log of world.logs) log.restart();
  assert.equal(world.leader, BEN);
});

test('a leader who is back in time keeps the guild, and no banned player gets it', () => {
  const back = new BannedWorld();
  back.ban(ANN, 10 * DAY_MS);
  back.passDays(20);
  assert.equal(back.leader, ANN);
  const both = new BannedWorld();
  both.ban(BEN, null);
  both.ban(ANN, null);
  both.passDays(14);
  assert.equal(both.leader, CAT);
});
