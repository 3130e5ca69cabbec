// How one copy feeds another that lacks much. The test plays the receiver, as a node of any release behaves.
import assert from 'node:assert/strict';
import test from 'node:test';
import { nodeId } from '../../../src/base/id.ts';
import type { Message } from '../../../src/protocols/gossip/codec.ts';
import { PARTS_IN_FLIGHT_MAX } from '../../../src/protocols/gossip/feed.ts';
import { Gossip } from '../../../src/protocols/gossip/gossip.ts';

const OTHER = nodeId(2);
const NONE = new Uint8Array(0);
const PART = new Uint8Array(200_000);
const PARTS = 20;

/** A copy that holds `PARTS` large updates, and has just been asked for them. */
function feeding() {
  const walks = { begun: 0 };
  const gossip = new Gossip({
    others: [OTHER],
    firstStream: 1,
    replica: {
      isLevel: true,
      isOpen: true,
      seen: () => NONE,
      seenLike: () => NONE,
      since: () => assert.fail('a large state is never walked at once'),
      *sinceInSlices() {
        walks.begun += 1;
        for (let part = 0; part < PARTS; part++) yield* [undefined, PART];
      },
      isFarBehind: () => true,
      isAllIn: () => false,
      take: () => {},
      remembered: () => Uint8Array.of(7),
      learn: () => {},
      gathered: () => {},
    },
  });
  gossip.receive(OTHER, { kind: 'lacks', stream: 5, seen: NONE }, 0);
  const sent = (): Message[] => {
    while (gossip.hasWork) gossip.work(0);
    return gossip.collect().envelopes.map(({ message }) => message);
  };
  const confirm = (messages: readonly Message[]): void => {
    for (const each of messages) {
      if (each.kind === 'repair') gossip.receive(OTHER, { kind: 'repaired', ticket: each.ticket }, 0);
    }
  };
  const rest = (): Message[] => {
    const messages = sent();
    confirm(messages);
    return messages.length === 0 ? [] : [...messages, ...rest()];
  };
  return { gossip, walks, sent, confirm, rest };
}

function partsIn(messages: readonly Message[]): number {
  return messages.filter((each) => each.kind === 'told' && each.updates.includes(PART)).length;
}

test('a feed waits for receipts, and asks for a lost one again', () => {
  const { gossip, sent, confirm } = feeding();
  const first = sent();
  assert.equal(partsIn(first), PARTS_IN_FLIGHT_MAX);
  assert.deepEqual(sent(), []);
  confirm(first.slice(0, 2));
  assert.equal(partsIn(sent()), 1);
  gossip.tick(1_000);
  confirm(sent());
  assert.equal(partsIn(sent()), PARTS_IN_FLIGHT_MAX);
});

test('a feed goes on when its receiver asks again', () => {
  const { gossip, walks, rest } = feeding();
  gossip.receive(OTHER, { kind: 'lacks', stream: 6, seen: NONE }, 0);
  assert.equal(partsIn(rest()), PARTS);
  assert.equal(walks.begun, 1);
});

test('a copy confirms no change, and counts for no quorum, before its feed has ended', () => {
  const { gossip, rest } = feeding();
  const mark = gossip.changed([Uint8Array.of(1)]);
  assert.equal(gossip.reachable, 1);
  const told = rest().filter((each) => each.kind === 'told');
  assert.ok(told.some(({ updates }) => updates[0]?.length === 1));
  assert.deepEqual(
    told.flatMap((each, place) => (each.mark > 0 ? [[place, each.mark, each.isLevel]] : [])),
    [[told.length - 1, mark, true]],
  );
  assert.equal(gossip.reachable, 2);
});

test('a copy that is far behind learns of a session, but gets no answer that would count', () => {
  const { gossip, sent } = feeding();
  sent();
  gossip.receive(OTHER, { kind: 'asked', ticket: 3, session: 0, seen: NONE }, 0);
  gossip.receive(OTHER, { kind: 'asked', ticket: 4, session: 9, seen: NONE }, 0);
  assert.deepEqual(sent(), [{ kind: 'answered', ticket: 0, seen: NONE, session: Uint8Array.of(7), updates: [] }]);
});
