// A region node's way to the features without one order: its own copy, or that of a node which has one.
//
// `region-node.ts` owns one. A gateway whose node has no copy that takes calls asks the first such copy it can reach.
// A copy that spares replica numbers lets its calls try the other copies first.
// A hanging query would follow its client from copy to copy. So a studio's queries get a time limit while a copy is silent.
import { ByteReader } from '../../base/bytes.ts';
import { KEY_BYTES } from '../../base/keyed-hash.ts';
import type { NodeId } from '../../base/id.ts';
import type { LimitQuery } from '../../base/query-runner.ts';
import type { Surroundings } from '../../world/core/feature.ts';
import type { StateLimits } from '../../runtime/applied-state.ts';
import { StoreCopy } from '../../runtime/store-copy.ts';
import { WorkLine } from '../../runtime/work-line.ts';
import { encodePeerMessage, type GroupAnswer, type PeerMessage } from '../../wire/peers/peer.ts';
import { isForPlayer, payerOf } from '../../wire/calls/query-caller.ts';
import type { StoreStatus } from '../../wire/status/status.ts';
import { isFromPlayer } from '../../wire/calls/senders.ts';
import { STORE } from '../../wire/calls/levels.ts';
import { isConvergent } from '../../world/convergent/feature.ts';
import type { ConvergentStates, ConvergentStatesOptions } from '../../world/convergent/states.ts';
import { isOwnFeature } from '../../world/core/stock-mark.ts';
import { Forwarding } from '../calls/forwarding.ts';
import { limitUntilAnswered } from '../calls/limit-until-answered.ts';
import { type BatchedSender, notifyPlayers } from '../calls/batched-sender.ts';
import { type Ask, randomNumber, type Route, type RouteAnswer } from '../calls/route.ts';
import { CallReports, ReportedStates } from '../core/call-reports.ts';
import { fitting } from '../calls/group-request-server.ts';
import { NewsSender } from '../calls/news-sender.ts';
import type { NodeSetting } from '../core/node-role.ts';
import { Opening, openWhole } from '../core/opening.ts';
import { isWorldRevised } from '../core/releases.ts';
import { featuresNow } from '../topology/log-rules.ts';
import { homeIn } from '../topology/surroundings.ts';
import { namedRegions, wasChanged } from '../topology/growth.ts';
import { regionNodesOf, type Topology } from '../topology/topology.ts';
import { Dispatcher } from '../core/dispatcher.ts';
import { StoreChanges } from './store-changes.ts';
import { StoreOutbox } from './store-outbox.ts';
import {
  runsStore,
  servingCopies,
  STORE_NAME,
  storeCopies,
  storeFeatures,
  storeHolders,
} from '../topology/store-plan.ts';
import { TaskTargets } from './task-targets.ts';
import { isOnlyNode } from '../topology/one-copy.ts';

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
  copy: StoreCopy | undefined;
  readonly #setting: NodeSetting;
  readonly #options: CopyOptions;
  readonly #route: Pick<Route, 'ask'>;
  readonly #changes: StoreChanges;
  #opening = new Opening();
  /** The nodes whose copies take calls. */
  #serving: readonly NodeId[];
  /** The nodes that the copy here knows of. */
  #known: readonly NodeId[] = [];
  #stage: 'new' | 'started' | 'stopped' = 'new';
  /** Whether the copy has stopped, and its folder isn't set aside yet. */
  #isClosing = false;
  readonly #sender: BatchedSender;
  readonly #forwarding: Forwarding;
  readonly #news: NewsSender;
  #tasks: StoreOutbox | undefined;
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
    const { ports } = setting;
    this.#setting = setting;
    this.#route = route;
    this.#serving = servingCopies(setting.topology);
    this.#sender = sender;
    this.#playerCalls = new WorkLine(ports.clock, (work) => work());
    const firstNumber = randomNumber(ports.entropy.bytes(6));
    this.#forwarding = new Forwarding({ clock: ports.clock, sender, firstNumber });
    this.#news = new NewsSender({ clock: ports.clock, sender, copyOf: () => this.#servingCopy });
    const onChanged = (): void => this.#dispatcher.changed(STORE);
    const targets = new TaskTargets({ topology: () => setting.topology, features: () => featuresNow(setting) });
    this.#options = { sender, tuning, sanctions, targets, onChanged };
    this.#dispatcher = new Dispatcher(ports.clock, []);
    this.#changes = new StoreChanges(setting, { exchange: (done) => this.#exchange(done) });
    setting.reconciler.add(this.#changes);
    const { topology, node } = setting;
    // The node has left the store while it was down. Erasures have missed that folder, so it must never be opened again.
    if (wasChanged(topology) && !storeHolders(topology).includes(node)) ports.setStoreAside?.();
    this.#holdCopy();
  }

  start(): void {
    this.#stage = 'started';
    this.copy?.start();
    this.#dispatcher.start();
    this.#changes.adopt();
  }

  /** Opens or closes this node's copy for a later topology, and tells it who the other copies are. */
  adopt(topology: Topology): void {
    this.#serving = servingCopies(topology);
    this.#holdCopy();
    this.#adoptCopies();
    this.#changes.adopt();
  }

  /** As a route does, for what is asked of `STORE`. */
  ask(ask: Ask): void {
    const { answer } = ask;
    // Queries take the same way as commands, so that players read their own writes.
    if (this.#servingCopy?.prefersOthers === true) return this.#askOthersFirst(this.#setting.node, ask, answer);
    if (this.#servingCopy !== undefined) return this.#answerInTurn(this.#setting.node, ask, answer);
    const [asked, notify] = [askMessageOf(ask), withoutMoves(answer)];
    if (this.#serving.some((node) => this.#forwarding.forward(node, asked, notify))) return;
    answer(UNAVAILABLE);
  }

  /** A session goes on at this node: what others know of it is known here when `welcome` is called. */
  arrive(session: number, welcome: () => void): void {
    if (this.#servingCopy === undefined) welcome();
    else this.#servingCopy.arrive(session, welcome);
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
    this.#stage = 'stopped';
    this.#dispatcher.stop();
    this.copy?.stop();
  }

  #asked(from: NodeId, ask: AskMessage): void {
    const answer = (said: GroupAnswer): void => {
      this.#sender.send(from, encodePeerMessage({ kind: 'answer', number: ask.number, answer: fitting(said) }));
    };
    if (this.#servingCopy?.prefersOthers !== true) return this.#answerInTurn(from, ask, answer);
    // That node goes on to the next copy, and at last to its own. So no call runs in a circle.
    if (ask.isForwarded === true && this.#serving.includes(from)) return answer(UNAVAILABLE);
    // A query stays here, because a copy sends the news of a live query to the node that has asked it.
    if (ask.mode === 'query') return this.#answerInTurn(from, ask, answer);
    this.#askOthersFirst(from, ask, answer);
  }

  /** Asks one reachable copy after the other, and at last this node's own. `unavailable` has changed nothing. */
  #askOthersFirst(from: NodeId, call: StoreCall, answer: Ask['answer'], rest = this.#serving): void {
    const { node: self, ports } = this.#setting;
    const [node, ...later] = rest.filter((each) => each !== self && ports.peers.connected(each));
    if (node === undefined) return this.#answerInTurn(from, call, answer);
    const askNext = (): void => this.#askOthersFirst(from, call, answer, later);
    const notify = withoutMoves((said) => (said.kind === 'unavailable' ? askNext() : answer(said)));
    if (!this.#forwarding.forward(node, askMessageOf(call), notify)) askNext();
  }

  get #servingCopy(): StoreCopy | undefined {
    return this.#serving.includes(this.#setting.node) ? this.copy : undefined;
  }

  /** A world without a store has nothing to exchange. */
  #exchange(done: (isExchanged: boolean) => void): void {
    if (this.copy === undefined) done(!this.#isClosing);
    else this.copy.exchangeWithAll(done);
  }

  #holdCopy(): void {
    const { ports, node: self, topology } = this.#setting;
    if (this.#stage === 'stopped' || this.#isClosing) return;
    if (!storeHolders(topology).includes(self)) return this.#close();
    const copy = this.copy === undefined ? openCopy(this.#setting, this.#options, this.#opening) : undefined;
    if (copy === undefined) return;
    const unknown = (call: string): void => ports.logger.log('error', 'errand-dropped', { call });
    this.copy = copy;
    this.#tasks = new StoreOutbox({
      clock: ports.clock,
      copy,
      route: this.#route,
      targets: this.#options.targets,
      unknown,
    });
    this.#dispatcher.add([this.#tasks]);
    if (this.#stage === 'started') copy.start();
    this.#adoptCopies();
  }

  #adoptCopies(): void {
    const { ports, topology } = this.#setting;
    if (this.copy === undefined) return;
    const [copies, holders] = [storeCopies(topology), storeHolders(topology)];
    const learners = holders.filter((node) => !copies.includes(node));
    this.copy.adopt(copies, learners);
    // The link to a new copy may stand already, and then nobody reports it.
    const added = this.#stage === 'started' ? holders.filter((node) => !this.#known.includes(node)) : [];
    for (const node of added) if (ports.peers.connected(node)) this.copy.up(node);
    this.#known = holders;
  }

  #close(): void {
    const { copy } = this;
    const { ports, troubles } = this.#setting;
    if (copy === undefined) return;
    [this.copy, this.#tasks, this.#known, this.#isClosing] = [undefined, undefined, [], true];
    this.#dispatcher.remove(STORE);
    this.#opening.close();
    this.#opening = new Opening();
    troubles.endAll((about) => about === STORE_NAME || about.startsWith(`${STORE_NAME} of node `));
    copy.close(() => {
      if (this.#stage === 'stopped') return;
      ports.setStoreAside?.();
      ports.logger.log('info', 'copy-closed', { region: STORE_NAME });
      this.#isClosing = false;
      // The topology may want this copy again by now.
      this.#holdCopy();
    });
  }

  get #isCopySilent(): boolean {
    const { node: self, ports } = this.#setting;
    return this.#serving.some((node) => node !== self && !ports.peers.connected(node));
  }

  readonly #limitOwnQuery: LimitQuery = (query) => {
    const [name] = query.call.split('.');
    const isStock = featuresNow(this.#setting).some((feature) => feature.name === name && !isOwnFeature(feature));
    const { limitQuery } = this.#setting.ports.machine;
    return isStock || limitQuery === undefined ? () => {} : limitQuery(query);
  };

  #answerInTurn(from: NodeId, call: StoreCall, send: Ask['answer']): void {
    let answer: Ask['answer'] = (said) => {
      if (call.mode === 'query') this.#news.answered(from, { group: STORE, body: call.body }, said);
      send(withCopy(said, call, this.#setting.node));
    };
    const isPlayers = isForPlayer(call.mode, call.body);
    if ((call.mode === 'query' || isPlayers) && this.#isCopySilent)
      answer = limitUntilAnswered(this.#limitOwnQuery, call.body, answer, call.mode);
    // The copy may have begun to leave while the call waited.
    const run = (): void => (this.#servingCopy ? answerHere(this.#servingCopy, call, answer) : answer(UNAVAILABLE));
    if (!isPlayers) return run();
    const refuse = (retryAfterMs: number): void => answer({ kind: 'unavailable', retryAfterMs });
    const lineUp = (): void => this.#playerCalls.offer(payerOf(call.mode, call.body), run, refuse);
    this.#setting.shares.offer(call.mode, call.body, lineUp, refuse);
  }
}

const UNAVAILABLE = { kind: 'unavailable', retryAfterMs: RETRY_AFTER_MS } as const;

function askMessageOf({ mode, body, level, bound }: StoreCall): AskMessage {
  return { kind: 'ask', number: 0, group: STORE, mode, body, level, bound };
}

/** The store has no leader that a caller could follow. */
function withoutMoves(answer: Ask['answer']): (said: GroupAnswer) => void {
  return (said) => answer(said.kind === 'moved' ? UNAVAILABLE : said);
}

/**
 * Each copy numbers its records by itself. So a live query's result and its news must come from one copy, and the
 * node's number as their epoch lets a gateway check that.
 */
function withCopy(said: RouteAnswer, { mode, body }: StoreCall, node: NodeId): RouteAnswer {
  return said.kind === 'answered' && mode === 'query' && !isFromPlayer(mode, body) ? { ...said, epoch: node } : said;
}

function answerHere(copy: StoreCopy, { mode, body, level, bound }: StoreCall, answer: Ask['answer']): void {
  const notify = withoutMoves(answer);
  if (mode === 'command') copy.propose(body, notify, level);
  else copy.query(body, notify, bound);
}

/** `undefined` where the world has no such feature, or the node no place for them. */
function openCopy(setting: NodeSetting, o: CopyOptions, opening: Opening): StoreCopy | undefined {
  const { ports } = setting;
  if (!runsStore(setting) || ports.openStore === undefined) return undefined;
  const isOnlyCopy = isOnlyNode(storeCopies(setting.topology), setting.node);
  const setAside = isOnlyCopy ? undefined : ports.setStoreAside?.bind(ports);
  return openWhole({ logger: ports.logger, name: STORE_NAME, setAside }, () => openFolder(setting, o, opening));
}

function openFolder(
  setting: NodeSetting,
  { sender, tuning, sanctions, targets, onChanged }: CopyOptions,
  opening: Opening,
): StoreCopy | undefined {
  const { topology, node: self, ports, studio } = setting;
  const { clock, entropy, logger, peers } = ports;
  const storage = ports.openStore?.();
  if (storage === undefined) return undefined;
  const here = storeSurroundings(setting);
  const secret = (): Uint8Array => entropy.bytes(KEY_BYTES);
  const reports = new CallReports(setting, `${STORE_NAME}@${topology.nodes.find(({ id }) => id === self)?.name}`);
  const states = new ReportedStates(reports, {
    features: storeFeatures(featuresNow(setting)),
    here,
    formerCode: (name) => Iterator.from(studio?.named?.(name) ?? []).filter(isConvergent),
    secret,
    sanctions,
    isUpgrading: () => !isWorldRevised(setting, 'many-replicas'),
    shortage: () => setting.memory.shortage,
    unlisted: (call) => targets.unlisted(call),
    takesDecimals: (call) => targets.takesDecimals(call),
  });
  let copy: StoreCopy | undefined;
  const adoptFeatures = (): void => {
    states.become(storeFeatures(featuresNow(setting)));
    copy?.advance();
  };
  studio?.live?.watch(opening.whileOpen(adoptFeatures));
  tuning.watched?.(states);
  copy = new StoreCopy({
    number: STORE,
    name: STORE_NAME,
    moment: setting.moment,
    shares: setting.shares,
    backup: setting.backup,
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
    fail: (cause) => ports.fail(cause),
    tap: ports.tap,
    troubles: {
      // A learner is blank because it's new, which is no trouble.
      report: (about, text) =>
        void (storeCopies(setting.topology).includes(self) && setting.troubles.report(about, text)),
      end: (about) => setting.troubles.end(about),
    },
  });
  return copy;
}

/** Returns what convergent rules know of their world. */
export function storeSurroundings(world: Pick<NodeSetting, 'topology'>): Surroundings {
  return {
    number: STORE,
    name: STORE_NAME,
    otherRegions: namedRegions(world.topology).map(({ number }) => number),
    homeOf: (feature: string) => homeIn(world.topology, feature),
  };
}
