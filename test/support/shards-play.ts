// Players of three shards who do anything in any order, with batches that come twice, copies that start anew and moves.
//
// `any-order.test.ts` judges where gold and items are in the end, `released-shards.test.ts` that a release came to the same.
import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import type { Audit } from '../../src/wire/calls/calls.ts';
import type { ShardsAudit } from '../../src/wire/economy/shard-calls.ts';
import { EU, HUB, type LinkedShards, SECOND, THIRD } from './linked-shards.ts';

const HOMES = [SECOND, THIRD, HUB, SECOND, THIRD] as const;
const LOGS = [HUB, SECOND, THIRD, EU] as const;
const player = fc.integer({ min: 1, max: HOMES.length });
const gold = fc.integer({ min: 0, max: 400 });
const pick = fc.nat({ max: 30 });
const log = fc.constantFrom(...LOGS);
const shard = fc.constantFrom(HUB, SECOND, THIRD);

export const anyStep = fc.oneof(
  { weight: 4, arbitrary: fc.record({ kind: fc.constant('give' as const), player, to: player, gold, pick }) },
  { weight: 2, arbitrary: fc.record({ kind: fc.constant('offer' as const), player, to: player, gold, pick }) },
  {
    weight: 2,
    arbitrary: fc.record({ kind: fc.constantFrom('accept', 'withdraw', 'bid', 'take', 'return'), player, gold, pick }),
  },
  {
    weight: 1,
    arbitrary: fc.record({ kind: fc.constantFrom('sell', 'send', 'store'), player, to: player, gold, pick }),
  },
  { weight: 2, arbitrary: fc.record({ kind: fc.constant('step' as const), player, gold, pick }) },
  { weight: 1, arbitrary: fc.record({ kind: fc.constant('reward' as const), player, gold, pick }) },
  { weight: 1, arbitrary: fc.record({ kind: fc.constant('move' as const), player, shard }) },
  { weight: 8, arbitrary: fc.record({ kind: fc.constantFrom('deliver', 'twice', 'lost'), from: log, to: log }) },
  { weight: 3, arbitrary: fc.record({ kind: fc.constant('flow' as const) }) },
  { weight: 1, arbitrary: fc.record({ kind: fc.constant('restart' as const), log }) },
  {
    weight: 1,
    arbitrary: fc.record({ kind: fc.constant('wait' as const), ms: fc.constantFrom(1_000, 70_000, 400_000) }),
  },
);
type Step = typeof anyStep extends fc.Arbitrary<infer Value> ? Value : never;

/** An offer, a lot or a letter. */
interface Made {
  readonly number: number;
  readonly from: number;
  readonly to: number;
}

export class ShardsPlay {
  /** Calls that were done: one that never is would prove nothing. */
  readonly done = new Set<string>();
  readonly shards: LinkedShards;
  readonly #offers: Made[] = [];
  readonly #lots: Made[] = [];
  readonly #letters: Made[] = [];
  /** What services ask, as sagas do. */
  readonly #steps: { call: string; args: { player: number; gold?: number } }[] = [];
  readonly #rewarded = { gold: 0, items: 0 };
  readonly #asked: { player: number; number: number; call: string; args: unknown }[] = [];

  /** One of these features is the stall. */
  constructor(shards: LinkedShards) {
    this.shards = shards;
    HOMES.forEach((home, place) => this.shards.enter(place + 1, home));
    this.shards.settle();
  }

  do(step: Step): void {
    switch (step.kind) {
      case 'deliver':
      case 'twice':
      case 'lost':
        return this.#deliver(step.from, step.to, step.kind);
      case 'flow':
        return this.shards.settleOnce();
      case 'restart':
        return this.shards.log(step.log).restart();
      case 'wait':
        return this.shards.wait(step.ms);
      case 'move':
        return void this.shards.hub.serve('shards.move', { from: step.player, upTo: step.player, to: step.shard });
      case 'step':
        return this.#step(step);
      case 'reward':
        return this.#reward(step);
      default:
        this.#ask(...this.#callOf(step));
        this.#learn();
    }
  }

  #callOf(
    step: Exclude<
      Step,
      { kind: 'deliver' | 'twice' | 'lost' | 'flow' | 'restart' | 'wait' | 'move' | 'step' | 'reward' }
    >,
  ): [number, string, unknown] {
    const { kind, gold, pick, player } = step;
    // Items are numbered from 1, three for each player: mostly he names one that was his.
    const item = pick % 4 === 3 ? 1 + (pick % (3 * HOMES.length)) : 3 * player - (pick % 3);
    const one = (all: readonly Made[]): Made => all[pick % Math.max(1, all.length)] ?? { number: 1, from: 1, to: 1 };
    // Mostly he who may.
    const by = (other: number): number => (pick % 5 === 4 ? player : other);
    const to = 'to' in step ? step.to : 1;
    switch (kind) {
      case 'give':
        return [player, 'trade.give', { to, gold, items: pick % 3 === 0 ? [item] : [] }];
      case 'offer':
        return [
          player,
          'trade.offer',
          { to, give: { gold, items: pick % 2 === 0 ? [item] : [] }, want: { gold: pick, items: [] } },
        ];
      case 'accept':
        return [by(one(this.#offers).to), 'trade.accept', { offer: one(this.#offers).number }];
      case 'withdraw':
        return [by(one(this.#offers).from), 'trade.withdraw', { offer: one(this.#offers).number }];
      case 'sell':
        return [player, 'auctions.open', { items: [item], gold: 1 + pick, forMs: 300_000 }];
      case 'bid':
        return [player, 'auctions.bid', { lot: one(this.#lots).number, gold: gold + 1 }];
      case 'send':
        return [player, 'mail.send', { to, text: 'for you', gold, items: pick % 2 === 0 ? [item] : [] }];
      case 'take':
        return [by(one(this.#letters).to), 'mail.take', { letter: one(this.#letters).number }];
      case 'return':
        return [by(one(this.#letters).to), 'mail.return', { letter: one(this.#letters).number }];
      case 'store':
        return [player, 'freight.store', { item, region: 'eu' }];
    }
  }

  /** Each is paid once, however often it is asked. */
  #reward({ player, gold, pick }: Extract<Step, { kind: 'reward' }>): void {
    const { hub } = this.shards;
    hub.serve('rewards.pay', { player, reward: `quest ${pick % 4}`, gold, item: pick % 3 === 0 ? 'medal' : null });
    for (const { push, value } of hub.notices) {
      if (push !== 'rewards.paid') continue;
      const paid = value as { readonly gold: number; readonly item: number | null };
      this.#rewarded.gold += paid.gold;
      this.#rewarded.items += paid.item === null ? 0 : 1;
      this.done.add('rewards.pay');
    }
  }

  /** A new one, or the last one again. */
  #step({ player, gold, pick }: Extract<Step, { kind: 'step' }>): void {
    if (pick % 5 < 4 || this.#steps.length === 0) {
      const steps = [
        { call: 'stall.pay', args: { player, gold } },
        { call: 'stall.payBack', args: { player, gold } },
        { call: 'stall.give', args: { player } },
        { call: 'stall.melt', args: { player, item: 3 * player - (pick % 3) } },
      ];
      this.#steps.push(steps[pick % steps.length] ?? assert.fail());
    }
    const { call, args } = this.#steps.at(-1) ?? assert.fail();
    this.shards.step(this.#steps.length, call, args);
  }

  /** What they came to: each is answered by now, and asked again it says the same. */
  #stepped(): { readonly gold: number; readonly items: number } {
    let [gold, items] = [0, 0];
    this.#steps.forEach(({ call, args }, place) => {
      const answer = this.shards.step(place + 1, call, args) ?? assert.fail(`${call} is not answered`);
      if (answer.kind !== 'done') return;
      this.done.add(call);
      if (call === 'stall.pay') gold -= args.gold ?? 0;
      if (call === 'stall.payBack') gold += args.gold ?? 0;
      if (call === 'stall.give') items += 1;
      if (call === 'stall.melt') items -= 1;
    });
    return { gold, items };
  }

  #ask(player: number, call: string, args: unknown): void {
    this.#asked.push({ player, number: this.shards.ask(player, call, args), call, args });
  }

  #learn(): void {
    const lists = { 'trade.offer': this.#offers, 'auctions.open': this.#lots, 'mail.send': this.#letters };
    for (const { player, number, call, args } of this.#asked) {
      if (!(call in lists) || !this.shards.isAnswered(player, number)) continue;
      const answer = this.shards.answer(player, number, call);
      const [made] = answer.kind === 'done' ? Object.values(answer.value as Record<string, number>) : [];
      const list = lists[call as keyof typeof lists];
      const { to = 0 } = args as { readonly to?: number };
      if (made !== undefined && !list.some((each) => each.number === made))
        list.push({ number: made, from: player, to });
    }
  }

  #deliver(from: number, to: number, how: 'deliver' | 'twice' | 'lost'): void {
    const batch = from === to ? undefined : this.shards.pending(from, to);
    if (batch === undefined) return;
    const upTo = this.shards.deliver(batch);
    if (how === 'twice') this.shards.deliver(batch);
    // Its acknowledgement is lost: it comes again.
    if (how !== 'lost') this.shards.acknowledge(from, to, upTo);
  }

  /** Whatever was under way ends, and everything is where it belongs. */
  end(): void {
    const { shards } = this;
    for (let round = 0; round < 12; round++) shards.settle();
    for (const { player, number, call } of this.#asked) {
      assert.ok(shards.isAnswered(player, number), `${call} is answered`);
      if (shards.answer(player, number, call).kind === 'done') this.done.add(call);
    }
    const [stepped, rewarded] = [this.#stepped(), this.#rewarded];
    const all = {
      gold: HOMES.length * 1_000 + stepped.gold + rewarded.gold,
      items: HOMES.length * 3 + stepped.items + rewarded.items,
    };
    let held = 0;
    const owners = new Map<number, number>();
    for (const number of [HUB, SECOND, THIRD]) {
      const log = shards.log(number);
      const auditLog = (log.query(0, 'holdings.audit') as unknown as { value: Audit }).value;
      const flows = (log.query(0, 'shards.audit') as unknown as { value: ShardsAudit }).value;
      assert.equal(auditLog.goldMinted, auditLog.goldHeld + auditLog.goldLocked);
      assert.equal(auditLog.itemsMinted, auditLog.itemsHeld + auditLog.itemsLocked + auditLog.itemsConsumed);
      assert.deepEqual([flows.openVisits, flows.miscounts], [0, 0]);
      held += auditLog.goldHeld + auditLog.goldLocked;
    }
    assert.equal(held, all.gold);
    let seen = 0;
    HOMES.forEach((_, place) => {
      const { value } = shards.look(place + 1) as {
        value: { gold: number; goldLocked: number; items: { id: number }[] };
      };
      seen += value.gold + value.goldLocked;
      for (const { id } of value.items) {
        assert.equal(owners.get(id), undefined, `item ${id} is with one player`);
        owners.set(id, place + 1);
      }
    });
    assert.equal(seen, all.gold, 'players see all gold that there is');
    assert.equal(owners.size, all.items, 'and all items');
  }
}
