// An exception in a stock feature costs one command, query, timer or event, as in a studio's feature.
import assert from 'node:assert/strict';
import test from 'node:test';
import { InvalidInputError } from '../../src/base/errors.ts';
import { Random } from '../../src/base/random.ts';
import type { AuditLine } from '../../src/wire/staff/audit-log.ts';
import { decodeReply, serviceValue } from '../../src/wire/calls/command.ts';
import { deliverEvents, encodeEvent } from '../../src/wire/events/events.ts';
import { EDIT_ROWS, editRows } from '../../src/wire/personal.ts';
import { decodeWith, encodeWith } from '../../src/wire/schema.ts';
import { RETRY_EVENTS, retryEvents } from '../../src/wire/events/skipped-events.ts';
import { findFeature } from '../../src/presets/registry.ts';
import type { Fault } from '../../src/world/core/entry-work.ts';
import { ADVANCE_AGAIN_MS } from '../../src/world/core/faults.ts';
import { onlyThese } from '../../src/world/core/feature-versions.ts';
import type { Command, Feature } from '../../src/world/core/feature.ts';
import { chatHeard } from '../../src/stock/chat.ts';
import { createVersionedMachine } from '../../src/world/group-machine.ts';
import { namedCalls } from '../../src/world/core/named-calls.ts';
import { argsOf } from '../../src/world/core/replies.ts';
import { AskedGroup, reasonOf, serviceCommand } from '../support/asked-group.ts';
import { NOWHERE } from '../support/entry-context.ts';
import { type StockCall, StockCalls } from '../support/stock-calls.ts';

const ECONOMY = ['names', 'holdings', 'trade', 'shards', 'locks', 'auctions', 'mail', 'land'];
const REGION = { ...NOWHERE, number: 5, name: 'europe', otherRegions: [6] };

/** A log of stock features with a planted bug. The command of one entry throws after its rule has run, also when it's replayed. */
class BuggyLog extends AskedGroup {
  readonly faults: Fault[] = [];
  readonly lines: AuditLine[] = [];
  readonly saved: () => ReadonlyMap<string, Uint8Array>;
  #brokenEntry = 0;

  constructor(names: readonly string[], changed: (feature: Feature) => Partial<Feature> = () => ({})) {
    super(names.map((name) => findFeature(name) ?? assert.fail(name)));
    const buggy = (command: Command): Command => ({
      ...command,
      apply: (...words) => {
        const decision = command.apply(...words);
        if (words[2].order === this.#brokenEntry) throw new Error('a bug');
        return decision;
      },
    });
    const features = this.features.map((feature) => ({
      ...feature,
      commands: Object.fromEntries(Object.entries(feature.commands).map(([name, each]) => [name, buggy(each)])),
      ...changed(feature),
    }));
    const [failed, audited] = [(fault: Fault) => this.faults.push(fault), (line: AuditLine) => this.lines.push(line)];
    const { machine, states } = createVersionedMachine(onlyThese(features), REGION, failed, audited);
    this.machine = machine;
    this.saved = states;
  }

  /** Runs a call with the bug, and asserts that it left nothing behind. */
  mustRollBack(name: string, call: () => Parameters<typeof reasonOf>[0]): void {
    const before = { saved: this.saved(), lines: this.lines.length };
    this.#brokenEntry = this.index + 1;
    assert.equal(reasonOf(call()), 'faulty-call', name);
    assert.deepEqual({ saved: this.saved(), lines: this.lines.length }, before, name);
    assert.deepEqual(this.notices, [], name);
    assert.deepEqual([this.faults.at(-1)?.at, this.faults.at(-1)?.isStock], [name, true]);
  }

  get reported(): readonly string[] {
    return this.faults.map(({ at }) => at);
  }
}

/** Arguments that don't fit never reach the rule. */
function fits(log: BuggyLog, { call, args }: StockCall): boolean {
  const { args: schema } = namedCalls(log.features).find(({ name }) => name === call) ?? assert.fail(call);
  return !(argsOf(schema, log.argsOf(call, args)) instanceof InvalidInputError);
}

test('a command of the stock economy that throws changes nothing, and works once the bug is gone', () => {
  const log = new BuggyLog(ECONOMY);
  const calls = new StockCalls(new Random('stock exceptions'), log, 4);
  for (let player = 1; player <= 4; player++) log.ask(player, 'holdings.open');
  for (let round = 0; round < 300; round++) {
    // Long enough that no call is paused. Due work runs first, so that the call alone is compared.
    log.timeMs += 10_000;
    log.ask(1, 'holdings.open');
    const call = calls.next();
    if (!fits(log, call)) continue;
    log.mustRollBack(call.call, () => log.ask(call.player, call.call, call.args));
    calls.answered(call, log.ask(call.player, call.call, call.args));
  }
  assert.ok([...log.reasons.values()].filter((reasons) => reasons.has('done')).length >= 12);
});

test('a chat message that throws is not said, sent or counted, and speakers keep their order', () => {
  const [log, random] = [new BuggyLog(['chat']), new Random('chat exceptions')];
  for (let round = 0; round < 400; round++) {
    log.timeMs += random.integer(0, 300);
    const said = { channel: random.chance(1, 2) ? 'world' : 'region', text: `round ${round}` };
    const player = random.integer(1, 12);
    if (round % 10 === 9) log.mustRollBack('chat.say', () => log.ask(player, 'chat.say', said));
    else log.ask(player, 'chat.say', said);
  }
});

test('a command of placement, which has no undo log, is rolled back by loading its state again', () => {
  const log = new BuggyLog(['placement']);
  const regions = [{ number: 5, copies: [7, 8, 9] }];
  assert.equal(reasonOf(log.serve('placement.found', { version: 1, witnesses: [1, 2, 3], regions })), 'done');
  const more = { version: 2, witnesses: [1], regions: [{ number: 6, copies: [7] }] };
  log.mustRollBack('placement.found', () => log.serve('placement.found', more));
  assert.equal(reasonOf(log.serve('placement.found', more)), 'done');
});

test('a stock query that throws is refused, and the next one is answered', () => {
  const log = new BuggyLog(['holdings'], ({ queries }) => ({
    queries: { ...queries, of: { ...(queries['of'] ?? assert.fail()), read: () => assert.fail('a bug') } },
  }));
  log.ask(1, 'holdings.open');
  assert.equal(reasonOf(log.query(0, 'holdings.of', { player: 1 })), 'faulty-call');
  assert.equal(reasonOf(log.query(1, 'holdings.mine')), 'done');
  assert.deepEqual(log.reported, ['holdings.of']);
});

test('a stock timer that throws is rolled back and tried a minute later, while commands go on', () => {
  let isBroken = true;
  const log = new BuggyLog(['holdings', 'auctions'], ({ name, advance }) =>
    name !== 'auctions'
      ? {}
      : {
          // oxlint-disable-next-line eslint/max-params -- logs count the parameters
          advance(state, nowMs, tell, here, context) {
            advance(state, nowMs, tell, here, context);
            if (isBroken) throw new Error('a bug');
          },
        },
  );
  log.ask(1, 'holdings.open');
  log.ask(1, 'auctions.open', { items: [1], gold: 5, forMs: 3_600_000 });
  const withLot = log.saved().get('auctions');
  log.timeMs += 3_600_000;
  for (const player of [2, 3]) assert.equal(reasonOf(log.ask(player, 'holdings.open')), 'done');
  assert.deepEqual([log.reported, log.saved().get('auctions')], [['auctions.advance'], withLot]);
  assert.equal(log.machine.dueMs?.(log.timeMs), log.timeMs + ADVANCE_AGAIN_MS);
  isBroken = false;
  log.timeMs += ADVANCE_AGAIN_MS;
  log.ask(4, 'holdings.open');
  assert.notDeepEqual(log.saved().get('auctions'), withLot);
});

test('a stock event that throws is kept until a retry takes it, and the others of its batch are taken once', () => {
  let isBroken = true;
  const log = new BuggyLog(['chat'], ({ events = [] }) => ({
    events: events.map((taker) => ({
      ...taker,
      take(state, message, context) {
        taker.take(state, message, context);
        if (isBroken && (message as { readonly text: string }).text === 'bad') throw new Error('a bug');
      },
    })),
  }));
  const events = ['one', 'bad', 'three'].map((text, at) => ({
    number: at + 1,
    body: encodeEvent(chatHeard, { channel: 'world', region: 'asia', number: at + 1, player: 2, text, timeMs: at }),
  }));
  const deliver = serviceCommand('events.deliver', encodeWith(deliverEvents.args, { origin: 6, events }));
  log.apply(deliver);
  assert.equal(log.notices.length, 2);
  log.apply(deliver);
  const heard = (): readonly string[] => {
    const history = log.query(1, 'chat.history', { channel: 'world' });
    return ((history.kind === 'done' ? history.value : []) as readonly { text: string }[]).map(({ text }) => text);
  };
  assert.deepEqual([heard(), log.reported], [['one', 'three'], ['chat.heard']]);
  const retry = (): Uint8Array => log.apply(serviceCommand(RETRY_EVENTS, encodeWith(retryEvents.args, { after: 0 })));
  retry();
  log.machine.restore(log.machine.snapshot());
  isBroken = false;
  retry();
  assert.deepEqual(serviceValue({ name: RETRY_EVENTS, shape: retryEvents }, retry()), { taken: 0, left: 0, next: 0 });
  assert.deepEqual(heard().toSorted(), ['bad', 'one', 'three']);
});

test('a last step that throws at every entry is left out, and costs no command', () => {
  const log = new BuggyLog(['holdings', 'trade', 'shards'], ({ name }) =>
    name === 'shards' ? { after: () => assert.fail('a bug') } : {},
  );
  for (const player of [1, 2]) assert.equal(reasonOf(log.ask(player, 'holdings.open')), 'done');
  for (let gift = 0; gift < 5; gift++) {
    assert.equal(reasonOf(log.ask(1, 'trade.give', { to: 2, gold: 1, items: [] })), 'done');
  }
  assert.deepEqual(new Set(log.reported), new Set(['shards.after']));
});

test('an edit of a stock row that throws is left out, and the edits beside it are made', () => {
  const log = new BuggyLog(['chat']);
  const { order } = log.ask(1, 'chat.say', { channel: 'region', text: 'hello' });
  const edit = { of: 'chat', key: `europe/${order}`, was: {}, set: { text: '-' } };
  const edits = [edit, { ...edit, key: { toString: 1 } }];
  const reply = decodeReply(log.apply(serviceCommand(EDIT_ROWS, encodeWith(editRows.args, edits))));
  assert.deepEqual(reply.kind === 'done' && decodeWith(editRows.value, reply.value), { edited: 1 });
  assert.deepEqual(log.reported, ['an edit of chat']);
});

test('a test that names no listener is thrown the bug, so that it cannot overlook it', () => {
  const broken = { ...findFeature('holdings'), advance: (_state: unknown) => assert.fail('broken') } as Feature;
  assert.throws(() => new AskedGroup([broken]).ask(1, 'holdings.open'), /broken/);
});
