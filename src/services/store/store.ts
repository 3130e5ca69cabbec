// A region node's way to the features without one order: its own copy, or that of a node which has one.
//
// `region-node.ts` owns one. A gateway in no region's copies asks the first copy that it has a link to.
import { ByteReader } from '../../base/bytes.ts';
import { KEY_BYTES } from '../../base/keyed-hash.ts';
import type { NodeId } from '../../base/id.ts';
import type { StateLimits } from '../../runtime/applied-state.ts';
import { StoreCopy } from '../../runtime/store-copy.ts';
import { WorkLine } from '../../runtime/work-line.ts';
import { encodePeerMessage, type GroupAnswer, type PeerMessage } from '../../wire/peer.ts';
import { isFromPlayer } from '../../wire/senders.ts';
import type { StoreStatus } from '../../wire/status.ts';
import { STORE } from '../../wire/levels.ts';
import { isConvergent } from '../../world/convergent/feature.ts';
import { ConvergentStates, type ConvergentStatesOptions } from '../../world/convergent/states.ts';
import { Forwarding } from '../calls/forwarding.ts';
import { type BatchedSender, notifyPlayers } from '../calls/batched-sender.ts';
import { type Ask, randomNumber, type Route } from '../calls/route.ts';
import { failedFeatures } from '../failed-features.ts';
import type { NodeSetting } from '../node-role.ts';
import { openWhole } from '../region-copies.ts';
import { featuresNow } from '../topology/log-rules.ts';
import { homeIn } from '../topology/surroundings.ts';
import { namedRegions } from '../topology/growth.ts';
import { regionNodesOf, type Topology } from '../topology/topology.ts';
import { Dispatcher } from '../dispatcher.ts';
import { StoreOutbox } from './store-outbox.ts';
import { hasStore, STORE_NAME, storeCopies, storeFeatures } from './store-plan.ts';
import { TaskTargets } from './task-targets.ts';

/** So many numbers there are for the copies of one node, one of which is drawn at a time. */
const REPLICAS_PER_NODE: number = 2 ** 20;
const RETRY_AFTER_MS = 100;

/** What a drill changes of the copy that a node holds. */
export interface StoreTuning {
  readonly limits?: StateLimits | undefined;
  /** Sees the states of a copy before anything is read into them. */
  watched?(states: ConvergentStates): void;
}

interface CopyOptions extends Pick<ConvergentStatesOptions, 'sanctions'> {
  readonly sender: BatchedSender;
  readonly tuning: StoreTuning;
  readonly targets: TaskTargets;
  readonly onChanged: () => void;
}

type AskMessage = Extract<PeerMessage, { kind: 'ask' }>;
type StoreCall = Pick<Ask, 'mode' | 'body' | 'level' | 'bound'>;

export class Store {
  readonly copy: StoreCopy | undefined;
  #copies: readonly NodeId[];
  readonly #sender: BatchedSender;
  readonly #forwarding: Forwarding;
  readonly #tasks: StoreOutbox | undefined;
  readonly #dispatcher: Dispatcher;
  /** The copy decides a call as it arrives, so calls of players wait in front of it. */
  readonly #playerCalls: WorkLine;

  constructor(
    setting: NodeSetting,
    {
      sender,
      route,
      sanctions,
    }: {
      readonly sender: BatchedSender;
      readonly route: Pick<Route, 'ask'>;
      readonly sanctions?: ConvergentStatesOptions['sanctions'];
    },
    tuning: StoreTuning = {},
  ) {
    const { node: self, doors } = setting;
    this.#copies = storeCopies(setting.topology);
    this.#sender = sender;
    this.#playerCalls = new WorkLine(doors.clock, (work) => work());
    const firstNumber = randomNumber(doors.entropy.bytes(6));
    this.#forwarding = new Forwarding({ clock: doors.clock, sender, firstNumber });
    const onChanged = (): void => this.#dispatcher.changed(STORE);
    const targets = new TaskTargets({ topology: () => setting.topology, features: () => featuresNow(setting) });
    const options = { sender, tuning, sanctions, targets, onChanged };
    this.copy = this.#copies.includes(self) ? openCopy(setting, options) : undefined;
    this.#tasks =
      this.copy &&
      new StoreOutbox({
        clock: doors.clock,
        copy: this.copy,
        route,
        targets,
        unknown: (call) => doors.logger.log('error', 'errand-dropped', { call }),
      });
    this.#dispatcher = new Dispatcher(doors.clock, this.#tasks === undefined ? [] : [this.#tasks]);
  }

  start(): void {
    this.copy?.start();
    this.#dispatcher.start();
  }

  /** Nodes were replaced. */
  adopt(topology: Topology): void {
    this.#copies = storeCopies(topology);
    this.copy?.adopt(this.#copies);
  }

  /** As a route does, for what is asked of `STORE`. */
  ask(ask: Ask): void {
    const { mode, body, level, bound, answer } = ask;
    if (this.copy !== undefined) return this.#answerInTurn(this.copy, ask, answer);
    const asked: AskMessage = { kind: 'ask', number: 0, group: STORE, mode, body, level, bound };
    const notify = (said: GroupAnswer): void => answer(said.kind === 'moved' ? UNAVAILABLE : said);
    if (this.#copies.some((node) => this.#forwarding.forward(node, asked, notify))) return;
    answer(UNAVAILABLE);
  }

  /** A session goes on at this node: what others know of it is known here when `welcome` is called. */
  arrive(session: number, welcome: () => void): void {
    if (this.copy === undefined) welcome();
    else this.copy.arrive(session, welcome);
  }

  /** True when the message was for the store. */
  received(from: NodeId, message: PeerMessage): boolean {
    if (message.kind === 'store') this.copy?.receive(from, message.body);
    else if (message.kind === 'ask' && message.group === STORE) this.#asked(from, message);
    else return message.kind === 'answer' && this.#forwarding.answered(from, message);
    return true;
  }

  up(node: NodeId): void {
    this.copy?.up(node);
  }

  lost(node: NodeId): void {
    this.copy?.lost(node);
    this.#forwarding.lost(node);
  }

  status(): StoreStatus | undefined {
    const status = this.copy?.status();
    if (status === undefined) return undefined;
    const { pending: errands = 0, unlisted = {} } = this.#tasks ?? {};
    const waiting = status.waiting + this.#playerCalls.length;
    return { ...status, waiting, errands, ...(Object.keys(unlisted).length === 0 ? {} : { unlisted }) };
  }

  stop(): void {
    this.#dispatcher.stop();
    this.copy?.stop();
  }

  #asked(from: NodeId, ask: AskMessage): void {
    const answer = (said: GroupAnswer): void => {
      this.#sender.send(from, encodePeerMessage({ kind: 'answer', number: ask.number, answer: said }));
    };
    if (this.copy === undefined) answer(UNAVAILABLE);
    else this.#answerInTurn(this.copy, ask, answer);
  }

  #answerInTurn(copy: StoreCopy, call: StoreCall, answer: Ask['answer']): void {
    const run = (): void => answerHere(copy, call, answer);
    if (!isFromPlayer(call.mode, call.body)) return run();
    this.#playerCalls.offer(run, (retryAfterMs) => answer({ kind: 'unavailable', retryAfterMs }));
  }
}

const UNAVAILABLE = { kind: 'unavailable', retryAfterMs: RETRY_AFTER_MS } as const;

function answerHere(
  copy: StoreCopy,
  { mode, body, level, bound }: StoreCall,
  answer: (answer: Exclude<GroupAnswer, { kind: 'moved' }>) => void,
): void {
  const notify = (said: GroupAnswer): void => answer(said.kind === 'moved' ? UNAVAILABLE : said);
  if (mode === 'command') copy.propose(body, notify, level);
  else copy.query(body, notify, bound);
}

/** `undefined` where the world has no such feature, or the node no place for them. */
function openCopy(setting: NodeSetting, o: CopyOptions): StoreCopy | undefined {
  const { doors } = setting;
  // A running world may get its first one.
  const mayBeAsked = setting.studio?.live !== undefined || hasStore(setting.features);
  if (!mayBeAsked || doors.openStore === undefined) return undefined;
  const setAside = doors.setStoreAside?.bind(doors);
  return openWhole({ logger: doors.logger, name: STORE_NAME, setAside }, () => openFolder(setting, o));
}

function openFolder(
  setting: NodeSetting,
  { sender, tuning, sanctions, targets, onChanged }: CopyOptions,
): StoreCopy | undefined {
  const { topology, node: self, doors, studio } = setting;
  const { clock, entropy, logger, peers } = doors;
  const storage = doors.openStore?.();
  if (storage === undefined) return undefined;
  const here = {
    number: STORE,
    name: STORE_NAME,
    otherRegions: namedRegions(topology).map(({ number }) => number),
    homeOf: (feature: string) => homeIn(setting.topology, feature),
  };
  const areNodesAlike = (): boolean => setting.releases?.areRecent !== false;
  const secret = (): Uint8Array => entropy.bytes(KEY_BYTES);
  const states = new ConvergentStates({
    features: storeFeatures(featuresNow(setting)),
    here,
    failed: failedFeatures(setting),
    formerCode: (name) => Iterator.from(studio?.named?.(name) ?? []).filter(isConvergent),
    areNodesAlike,
    secret,
    sanctions,
    unlisted: (call) => targets.unlisted(call),
  });
  studio?.live?.watch(() => states.become(storeFeatures(featuresNow(setting))));
  tuning.watched?.(states);
  return new StoreCopy({
    number: STORE,
    name: STORE_NAME,
    copies: storeCopies(topology),
    self,
    states,
    storage,
    clock,
    peers,
    logger,
    life: 1 + new ByteReader(entropy.bytes(4)).u32(),
    drawReplica: () => self * REPLICAS_PER_NODE + (randomNumber(entropy.bytes(6)) % REPLICAS_PER_NODE),
    limits: tuning.limits,
    onChanged,
    onNotices: (notices) => notifyPlayers(notices, sender, regionNodesOf(setting.topology)),
    fail: (cause) => doors.fail(cause),
    tap: doors.tap,
    troubles: setting.troubles,
  });
}
