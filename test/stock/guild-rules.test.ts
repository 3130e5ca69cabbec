// Random commands, with a plain model beside them that says what each must come to.
import assert from 'node:assert/strict';
import test from 'node:test';
import { Random } from '../../src/base/random.ts';
import { type GuildMember, type GuildRank, guilds } from '../../src/stock/guilds.ts';
import { names } from '../../src/system/names.ts';
import { AskedGroup, reasonOf } from '../support/asked-group.ts';

const PLAYERS = 9;
const NAMES = ['Wolves', 'Bears', 'Foxes'];
const HEIGHT: Readonly<Record<GuildRank, number>> = { leader: 2, officer: 1, member: 0 };

interface ModelGuild {
  readonly name: string;
  readonly ranks: Map<number, GuildRank>;
  readonly invited: Set<number>;
  readonly banned: Set<number>;
}

/** Guilds as a person would keep them: by number, with everybody's rank. */
class Model {
  readonly guilds = new Map<number, ModelGuild>();

  of(player: number): readonly [number, ModelGuild] | undefined {
    return [...this.guilds].find(([, { ranks }]) => ranks.has(player));
  }

  /** Does it, and says what the answer must be. */
  ask(player: number, call: string, o: { other: number; guild: number; name: string; order: number }): string {
    const [, mine] = this.of(player) ?? [];
    const height = HEIGHT[mine?.ranks.get(player) ?? 'member'];
    const asked = this.guilds.get(o.guild);
    if (call === 'found') {
      if (mine !== undefined) return 'in-a-guild';
      if ([...this.guilds.values()].some(({ name }) => name === o.name)) return 'name-taken';
      const ranks = new Map<number, GuildRank>([[player, 'leader']]);
      this.guilds.set(o.order, { name: o.name, ranks, invited: new Set(), banned: new Set() });
      return 'done';
    }
    if (call === 'accept') {
      if (asked?.invited.has(player) !== true) return 'not-invited';
      if (mine !== undefined) return 'in-a-guild';
      asked.invited.delete(player);
      asked.ranks.set(player, 'member');
      return 'done';
    }
    if (call === 'decline') return asked?.invited.delete(player) === true ? 'done' : 'not-invited';
    if (mine === undefined) return 'no-guild';
    if (call === 'leave') return height === 2 ? 'leader-stays' : done(mine.ranks.delete(player));
    if (call === 'disband') {
      if (height < 2) return 'rank-too-low';
      return done(this.guilds.delete(this.of(player)?.[0] ?? 0));
    }
    return this.#act({ player, other: o.other, call, mine, height });
  }

  #act(o: { player: number; other: number; call: string; mine: ModelGuild; height: number }): string {
    const { other, call, mine, height } = o;
    const rank = mine.ranks.get(other);
    const isAbove = rank === undefined || height > HEIGHT[rank];
    if (['kick', 'promote', 'demote', 'handOver'].includes(call)) {
      if (rank === undefined) return 'not-a-member';
      if (!isAbove || (call !== 'kick' && height < 2)) return 'rank-too-low';
      if (call === 'kick') return done(mine.ranks.delete(other));
      if (call === 'promote' && rank === 'officer') return 'already-officer';
      if (call === 'demote' && rank === 'member') return 'not-an-officer';
      if (call === 'handOver') mine.ranks.set(o.player, 'officer');
      return done(mine.ranks.set(other, call === 'handOver' ? 'leader' : call === 'promote' ? 'officer' : 'member'));
    }
    if (height < 1) return 'rank-too-low';
    if (call === 'invite') {
      if (this.of(other) !== undefined) return 'in-a-guild';
      if (mine.banned.has(other)) return 'banned';
      return mine.invited.has(other) ? 'already-invited' : done(mine.invited.add(other));
    }
    if (call === 'uninvite') return mine.invited.delete(other) ? 'done' : 'not-invited';
    if (call === 'unban') return mine.banned.delete(other) ? 'done' : 'not-banned';
    if (!isAbove) return 'rank-too-low';
    if (mine.banned.has(other)) return 'already-banned';
    mine.ranks.delete(other);
    mine.invited.delete(other);
    return done(mine.banned.add(other));
  }
}

function done(_: unknown): string {
  return 'done';
}

function ranksIn(group: AskedGroup, guild: number): readonly (readonly [number, GuildRank])[] {
  const answer = group.query(1, 'guilds.members', { guild, after: 0 });
  assert.equal(answer.kind, 'done');
  const { members } = (answer as { value: unknown }).value as { readonly members: readonly GuildMember[] };
  return members.map(({ player, rank }) => [player, rank]);
}

for (const seed of [1, 2, 3]) {
  test(`whatever is asked in whatever order, guilds are what a plain model says (seed ${seed})`, () => {
    const random = new Random(`guilds ${seed}`);
    const group = new AskedGroup([names, guilds]);
    const model = new Model();
    const calls = Object.keys(guilds.commands).filter(
      (call) => !['rename', 'deposit', 'withdraw', 'returnGoods'].includes(call),
    );
    const seen = new Set<string>();
    for (let step = 0; step < 4_000; step++) {
      const call = random.pick(random.chance(1, 2) ? ['invite', 'accept', 'promote'] : calls) ?? '';
      const [player, other] = [random.integer(1, PLAYERS), random.integer(1, PLAYERS)];
      const guild = random.pick([...model.guilds.keys()]) ?? 1;
      const name = random.pick(NAMES) ?? '';
      const args =
        call === 'found' ? { name } : call === 'accept' || call === 'decline' ? { guild } : { player: other };
      const isBare = call === 'leave' || call === 'disband';
      const reason = reasonOf(group.ask(player, `guilds.${call}`, isBare ? null : args));
      const expected = model.ask(player, call, { other, guild, name, order: group.index });
      assert.equal(reason, expected, `step ${step}: ${player} asks ${call} ${JSON.stringify(args)}`);
      seen.add(`${call} ${reason}`);
      if (step % 97 === 0) group.restart();
    }
    assert.ok(seen.size > 40, `${seen.size} kinds of answers`);
    for (const [guild, { ranks }] of model.guilds) {
      assert.deepEqual(ranksIn(group, guild), [...ranks]);
      assert.equal([...ranks.values()].filter((rank) => rank === 'leader').length, 1);
    }
  });
}
