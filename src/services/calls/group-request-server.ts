// Serves requests of gateways to the groups and copies at this node, and sends the answers back.
//
// The roles of `node.ts` hand in the `ask` messages. It also sends the pushes of groups and regions on their way, and
// tells the linked gateways when this node was elected.
import { rejected } from '../../base/errors.ts';
import type { NodeId } from '../../base/id.ts';
import type { LimitQuery } from '../../base/query-runner.ts';
import type { Notice } from '../../protocols/state-machine.ts';
import type { Group } from '../../runtime/group.ts';
import type { TimeShares } from '../../runtime/time-shares.ts';
import { decodeReply, encodeReply } from '../../wire/calls/command.ts';
import { FRAME_BYTES_MAX } from '../../wire/peers/frame.ts';
import { LATE_PUSH } from '../../wire/economy/journeys.ts';
import { encodePeerMessage, type GroupAnswer, type PeerMessage } from '../../wire/peers/peer.ts';
import type { Forwarding } from './forwarding.ts';
import type { LateAnswers } from './late-answers.ts';
import { limitUntilAnswered } from './limit-until-answered.ts';
import { type BatchedSender, notifyPlayers } from './batched-sender.ts';
import type { NewsSender } from './news-sender.ts';
import type { SlotQueries } from './slot-queries.ts';
import type { StaffReplies } from './staff-replies.ts';

/** Asks of one node that are under work; as many as its route may have open altogether. */
const ASKS_PER_NODE_MAX = 20_000;
const BUSY_RETRY_MS = 100;
/** Leaves room for the rest of the frame. */
const REPLY_BYTES_MAX: number = FRAME_BYTES_MAX - 64;

type AskMessage = Extract<PeerMessage, { kind: 'ask' }>;

export interface GroupRequestServerOptions {
  readonly groups: ReadonlyMap<number, Group>;
  readonly sender: BatchedSender;
  /** Until others are adopted. */
  readonly regionNodes: readonly NodeId[];
  /** Groups whose queries are answered here, whoever leads. */
  readonly readHere?: ReadonlySet<number>;
  /** Given where asks for another copy are handed on to it. */
  readonly forwarding?: Forwarding;
  /** Only asks with `needsForwarding` are forwarded. Other askers learn who leads, which saves them a hop. */
  readonly forwardsOnRequest?: boolean;
  /** A command of the group was answered here, or this node was elected to lead it. */
  readonly changed?: (group: number) => void;
  /** Names a member of a group that isn't here. A node whose topology has only former members finds the group that way. */
  readonly memberOf?: (group: number) => NodeId | undefined;
  /** Where several shards share the economy. */
  readonly late?: LateAnswers | undefined;
  /** Lets the queries of shards wait for slots. */
  readonly slots?: SlotQueries;
  /** Where the groups are copies of regions, whose commands may ask another log. */
  readonly replies?: LateAnswers;
  /** Without it, gateways poll for the outcomes of staff calls. */
  readonly staff?: StaffReplies;
  /** Without it, gateways poll for changes. */
  readonly news?: NewsSender;
  readonly limitQuery?: LimitQuery | undefined;
  /** Without it, players have no shares of the node's time. */
  readonly shares?: TimeShares;
}

export class GroupRequestServer {
  readonly #o: GroupRequestServerOptions;
  #regionNodes: readonly NodeId[];
  readonly #inWork = new Map<NodeId, number>();

  constructor(options: GroupRequestServerOptions) {
    this.#o = options;
    this.#regionNodes = options.regionNodes;
  }

  /** Nodes were replaced: these are the gateways now. */
  adopt(regionNodes: readonly NodeId[]): void {
    this.#regionNodes = regionNodes;
  }

  /** Every ask gets one answer while the link stands, also one for a group that is not here. */
  asked(from: NodeId, message: AskMessage): void {
    const { shares } = this.#o;
    if (shares === undefined) return this.#serve(from, message);
    shares.offer(
      message.mode,
      message.body,
      () => this.#serve(from, message),
      (retryAfterMs) => this.#answer(from, message.number, { kind: 'unavailable', retryAfterMs }),
    );
  }

  #serve(from: NodeId, message: AskMessage): void {
    const { changed, groups, late, readHere, replies, slots } = this.#o;
    const { number, group: asked, mode, body } = message;
    const group = groups.get(asked);
    const inWork = this.#inWork.get(from) ?? 0;
    if (group === undefined)
      return this.#answer(from, number, { kind: 'moved', leader: this.#o.memberOf?.(asked), term: 0 });
    if (inWork >= ASKS_PER_NODE_MAX)
      return this.#answer(from, number, { kind: 'unavailable', retryAfterMs: BUSY_RETRY_MS });
    this.#inWork.set(from, inWork + 1);
    const end = (answer: GroupAnswer): void => {
      this.#inWork.set(from, (this.#inWork.get(from) ?? 0) - 1);
      this.#answer(from, number, answer);
      if (mode === 'command') changed?.(asked);
    };
    const replied = (reply: GroupAnswer): void => {
      if (reply.kind !== 'answered') return end(reply);
      // Players need the epoch to read their own writes. The reply's entry may lie in a later one than the command's.
      if (message.level !== 'all') return end({ ...reply, epoch: group.appliedEpoch?.() ?? 0 });
      // Only a majority has the reply's entry yet. A repeat changes nothing, and is answered once all copies have both.
      group.propose(body, (repeat) => end(repeat.kind === 'answered' ? repeat : { kind: 'uncertain' }), 'all');
    };
    const answer = (answer: GroupAnswer): void => {
      if (mode === 'command' && replies?.awaitReply(message, answer, replied) === true) return;
      // The dispatcher must learn of the record, because it sends the call.
      if (mode === 'command' && this.#o.staff?.hold(message, answer, end) === true) return changed?.(asked);
      // A forwarded question doesn't say which gateway has asked.
      if (mode === 'query' && message.isForwarded !== true) this.#o.news?.answered(from, message, answer);
      if (answer.kind !== 'moved' || !this.#handOn(answer.leader, message, end)) end(answer);
    };
    if (mode === 'query') {
      const read = message.needsTimeLimit === true ? limitUntilAnswered(this.#o.limitQuery, body, answer) : answer;
      const whole = slots === undefined ? read : (first: GroupAnswer): void => slots.answered(message, first, read);
      return group.query(body, whole, readHere?.has(asked) === true ? 'here' : message.bound);
    }
    if (late === undefined) return group.propose(body, answer, message.level);
    if (late.deferred.takesRepeat(from, number, group, answer)) return;
    const awaiting = late.awaiting(from, message, answer, () => changed?.(asked));
    // By then the group's log may have moved, and the group is another object.
    late.arriving(message, () => (groups.get(asked) ?? group).propose(body, awaiting, message.level));
  }

  notify(notices: readonly Notice[]): void {
    const { replies, late = replies, sender } = this.#o;
    // A node may lead the hub before its map has the other shards. No player may hear the answers from them.
    const others = notices.filter((notice) => !(late?.heard(notice) ?? notice.push === LATE_PUSH));
    notifyPlayers(others, sender, this.#regionNodes);
  }

  /** Tells every linked gateway, so that what it asks of another is asked here at once. */
  elected(group: number, term: number): void {
    this.#o.changed?.(group);
    this.#o.late?.deferred.forget(group);
    for (const node of this.#regionNodes) this.#announceLeads(node, group, term);
  }

  /** A link stands again: the gateway may have missed an election. */
  up(node: NodeId): void {
    if (!this.#regionNodes.includes(node)) return;
    for (const [number, group] of this.#o.groups) {
      const status = group.status();
      if (status.role === 'leader') this.#announceLeads(node, number, status.term);
    }
  }

  #announceLeads(node: NodeId, group: number, term: number): void {
    this.#o.sender.sendIfLinked(node, encodePeerMessage({ kind: 'leads', group, term }));
  }

  #handOn(to: NodeId | undefined, ask: AskMessage, answer: (answer: GroupAnswer) => void): boolean {
    if (this.#o.forwardsOnRequest === true && ask.needsForwarding !== true) return false;
    return to !== undefined && this.#o.forwarding?.forward(to, ask, answer) === true;
  }

  #answer(to: NodeId, number: number, answer: GroupAnswer): void {
    this.#o.sender.send(to, encodePeerMessage({ kind: 'answer', number, answer: fitting(answer) }));
  }
}

/** A frame that is too long would end this node, and then each other node that the caller asks. */
export function fitting(answer: GroupAnswer): GroupAnswer {
  if (answer.kind !== 'answered' || answer.reply.length <= REPLY_BYTES_MAX) return answer;
  const detail = 'the answer is too long: return one page at a time';
  const { order } = decodeReply(answer.reply);
  return { ...answer, reply: encodeReply({ ...rejected('answer-too-long', detail), order }) };
}
