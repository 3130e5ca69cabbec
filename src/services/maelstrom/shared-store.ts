// One copy of a convergent feature at each node of a Maelstrom run: the store of a world, unchanged.
//
// `grow-only-set.ts` and `counter.ts` open one. A node asks its own copy, so that both sides of a cut go on;
// the copies send each other what was changed.
import { ByteReader } from '../../base/bytes.ts';
import { Random } from '../../base/random.ts';
import type { CopyStorage } from '../../runtime/copy-journal.ts';
import type { Clock, Peers } from '../../runtime/ports.ts';
import { StoreCopy } from '../../runtime/store-copy.ts';
import type { GroupAnswer } from '../../wire/peers/peer.ts';
import type { ConvergentFeature } from '../../world/convergent/feature.ts';
import { ConvergentStates } from '../../world/convergent/states.ts';
import { type Carrier, hearing, SharedState } from './shared-state.ts';
import type { MaelstromPorts, Members } from './workload.ts';

const NUMBER = 1;
const SEED_BYTES = 16;
/** So many numbers there are for the copies of one node, one of which is drawn at a time. */
const REPLICAS_PER_NODE: number = 2 ** 20;
/** So long an ask waits for a copy that has just started: nothing has happened yet, and a harness gives up later. */
const OPENING_MS_MAX = 2_500;
/** Asks that wait so; more are refused. */
const WAITING_MAX = 1_000;

export function openSharedStore(feature: ConvergentFeature, members: Members, ports: MaelstromPorts): SharedState {
  const random = new Random(ports.entropy.bytes(SEED_BYTES).join('.'));
  return new SharedState(openStore(feature, members, ports), members, ports, random);
}

function openStore(feature: ConvergentFeature, members: Members, ports: MaelstromPorts): Carrier {
  const peers = ports.openPeers(members);
  const storage = ports.openStorage(members);
  const copy = openCopy({ feature, members, ports }, peers, storage);
  const others = [...members.names.keys()].filter((node) => node !== members.self);
  const unmet = new Set(others);
  peers.listen({
    received: hearing(ports.logger, (from, message) => {
      if (message.kind === 'store') copy.receive(from, message.body);
    }),
    up(node) {
      // Once: no link breaks here. What is lost on the way the copies notice by themselves.
      if (unmet.delete(node)) copy.up(node);
    },
    lost: () => undefined,
  });
  copy.start();
  // Whoever is there already answers; whoever starts later says the same to this node.
  for (const node of others) copy.up(node);
  return {
    ask: patiently(copy, ports.clock),
    async stop() {
      copy.stop();
      storage.journal.close();
      await peers.close();
    },
  };
}

function openCopy(
  o: { readonly feature: ConvergentFeature; readonly members: Members; readonly ports: MaelstromPorts },
  peers: Peers,
  storage: CopyStorage,
): StoreCopy {
  const { feature, members, ports } = o;
  const { clock, entropy, logger } = ports;
  const { name } = feature;
  const { self } = members;
  const drawn = (): number => new ByteReader(entropy.bytes(4)).u32();
  return new StoreCopy({
    number: NUMBER,
    name,
    copies: [...members.names.keys()],
    self,
    states: new ConvergentStates({
      features: [feature],
      here: { number: NUMBER, name, otherRegions: [], homeOf: () => undefined },
      failed: ({ at, cause }) => logger.log('error', 'feature-threw', { at, cause: String(cause) }),
    }),
    storage,
    clock,
    peers,
    logger,
    life: 1 + drawn(),
    drawReplica: () => self * REPLICAS_PER_NODE + (drawn() % REPLICAS_PER_NODE),
    onNotices: () => undefined,
    fail: (cause) => ports.fail(cause),
  });
}

/** A copy that has just started refuses until it has heard of others: it is asked again for a while. */
function patiently(copy: StoreCopy, clock: Clock): Carrier['ask'] {
  let waiting = 0;
  return (mode, body, answer) => {
    const untilMs = clock.monotonicMs() + OPENING_MS_MAX;
    const notify = (said: GroupAnswer): void => {
      if (said.kind === 'moved') return answer({ kind: 'uncertain' });
      if (said.kind !== 'unavailable') return answer(said);
      const againMs = clock.monotonicMs() + said.retryAfterMs;
      if (againMs > untilMs || waiting >= WAITING_MAX) return answer(said);
      waiting += 1;
      clock.wakeAt(againMs, () => {
        waiting -= 1;
        ask();
      });
    };
    const ask = (): void => (mode === 'command' ? copy.propose(body, notify, 'one') : copy.query(body, notify));
    ask();
  };
}
