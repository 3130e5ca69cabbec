// Gossip between the copies of the CRDT store: they come to hold the same, and a caller can wait for some of them.
//
// `runtime/store-copy` drives it: hands in messages and changes, and sends what `collect` gives once all that
// was taken is on the disk. Each copy changes its own state and sends each change to all others, over one
// stream for each pair, in order. A copy that missed a part of a stream reports what it has seen, and gets what it lacks.
// Invariants:
// S1. `held` is said only of what is on the disk, and only of a stream without a gap.
// S2. A copy that has just begun may have an older disk than it had: nobody counts on what it says before it has
//     waited for what the others know.
// S3. A read at a level shows what so many copies hold, before it is answered: no later read at that level, by
//     whomever, can miss it.
// S4. A copy that lacks much is fed in slices (`feed.ts`). Until the last one, its stream carries no mark.
// S5. A command's answer follows its change in the stream, so that a repeat finds it after the first copy is gone.
//     A copy takes no answer from a stream with a gap, because it may lack the change.
// Source: the write-back of Attiya, Bar-Noy, Dolev, "Sharing memory robustly in message-passing systems" (1995).
import type { NodeId } from '../../base/id.ts';
import { majority } from '../../base/quorum.ts';
import type { Envelope, Message } from './codec.ts';
import { Feed, type UpdateSlices } from './feed.ts';
import { RecentAnswers } from './recent-answers.ts';

/** Lost messages show by the next one of their stream; the last one of all shows by this. */
const COMPARE_EVERY_MS = 5_000;
/** Longer than the way there and back takes anywhere. */
const ASK_AGAIN_MS = 1_000;
/** Longer than a caller waits. */
const READ_MS_MAX = 3_000;
/** Who does not say in this time what it knows of a session is taken to be away. */
const RECALL_MS_MAX = 500;
/**
 * A feed asks for a receipt with an empty `repair`, which every release confirms. These tickets lie above those
 * of all questions.
 */
const FIRST_RECEIPT: number = 2 ** 48;
/** No question has this ticket. */
const NO_TICKET = 0;
/** No part has this name. */
const NO_PART = '';
const NONE: Uint8Array = new Uint8Array(0);

/** How many copies: one, a majority, or all. */
export type Level = 'one' | 'quorum' | 'all';

/** What a copy holds. */
export interface ReplicaContents {
  /** What was seen, of a part or of all. */
  seen(part?: string): Uint8Array;
  /** Updates with all that is lacking where no more was seen; none when nothing is. */
  since(seen: Uint8Array): readonly Uint8Array[];
  /** The same, made slice by slice while the contents change. */
  sinceInSlices(seen: Uint8Array): UpdateSlices;
  /** Whether `since` would take too long for one turn. */
  isFarBehind(seen: Uint8Array): boolean;
  /** Whether nothing is lacking there, of the parts that it names. */
  isAllIn(seen: Uint8Array): boolean;
  /** What was seen here, of the parts that it names. */
  seenLike(seen: Uint8Array): Uint8Array;
  take(update: Uint8Array): void;
  /** What is remembered of a session, and what others remember. */
  remembered(session: number): Uint8Array;
  learn(session: Uint8Array): void;
  /** Remembers the answers that other copies gave. Returns those that were new here. */
  learnAnswers?(answers: readonly Uint8Array[]): readonly Uint8Array[];
  /** Enough have answered a question: what is read now is what will be held by so many. */
  gathered(ticket: number): void;
  /** False while it knows that it has lost something which it had acknowledged. */
  readonly isLevel: boolean;
  /** It has waited for what others know of it: its disk may be an older one than it had. */
  readonly isOpen: boolean;
}

interface Peer {
  isUp: boolean;
  /** What it is told, and what of that it holds. `outStream` is 0 until it has asked. */
  outStream: number;
  outNumber: number;
  holds: number;
  /** Set while it's being sent what it lacks. */
  feed: Feed | undefined;
  /** The answers that it may have lacked when the feed began. They go with the feed's last part. */
  feedAnswers: readonly Uint8Array[];
  /** What it tells. */
  inStream: number;
  inNumber: number;
  /** It's in the middle of sending what this copy lacks. */
  isFeeding: boolean;
  /** Since it is up, it has told all that was lacking here. */
  hasLevelled: boolean;
  /** It had lost something itself when it did. */
  isBlank: boolean;
  comparedMs: number;
}

/** A question to the other copies. */
interface Gathering {
  readonly ticket: number;
  readonly part: string | undefined;
  /** So many copies, this one included, must have answered, and then hold what is read. */
  readonly needs: number;
  readonly isRead: boolean;
  readonly untilMs: number;
  /** What each has seen. */
  readonly answered: Map<NodeId, Uint8Array>;
  readonly holding: Set<NodeId>;
  isGathered: boolean;
}

export interface Effects {
  /** To be sent when all that was taken until now is durable. */
  readonly envelopes: readonly Envelope[];
  /** Questions of which what was read is where it has to be: to be told when all until now is durable. */
  readonly settled: readonly number[];
  /** Questions that too few have answered. */
  readonly failed: readonly number[];
}

export class Gossip {
  readonly #replica: ReplicaContents;
  readonly #peers: Map<NodeId, Peer>;
  /** The peers that count for a level. The others are learners, which are only kept up to date. */
  #voters: ReadonlyMap<NodeId, Peer>;
  readonly #gatherings = new Map<number, Gathering>();
  #stream: number;
  /** 1: all that was here when this began. */
  #mark = 1;
  #receipt = FIRST_RECEIPT;
  #changes: Uint8Array[] = [];
  #answers: Uint8Array[] = [];
  readonly #recentAnswers = new RecentAnswers();
  #envelopes: Envelope[] = [];
  #settled: number[] = [];
  #failed: number[] = [];

  /** `firstStream`: above 0, and no number that this node has given to a stream of late. */
  constructor(o: {
    readonly others: readonly NodeId[];
    readonly replica: ReplicaContents;
    readonly firstStream: number;
  }) {
    this.#replica = o.replica;
    this.#stream = o.firstStream;
    this.#peers = new Map(o.others.map((node) => [node, unheard()]));
    this.#voters = this.#peers;
  }

  /** The copies have changed. A new one has heard nothing yet. `learners` get all changes, and count for no level. */
  adopt(others: readonly NodeId[], learners: readonly NodeId[] = []): void {
    const all = [...others, ...learners];
    for (const node of this.#peers.keys()) if (!all.includes(node)) this.#peers.delete(node);
    for (const node of all) if (!this.#peers.has(node)) this.#peers.set(node, unheard());
    this.#voters = new Map([...this.#peers].filter(([node]) => others.includes(node)));
    // The answers of a copy that has left would stand in for those of one that stays.
    for (const { answered, holding } of this.#gatherings.values()) {
      for (const node of answered.keys()) if (!others.includes(node) && answered.delete(node)) holding.delete(node);
    }
  }

  /** Of the last change. */
  get mark(): number {
    return this.#mark;
  }

  /** The copies with this one. */
  get size(): number {
    return this.#voters.size + 1;
  }

  /** How many of the others have told this copy all that it lacked, since they were last met. */
  get levelled(): number {
    return [...this.#voters.values()].filter(({ hasLevelled }) => hasLevelled).length;
  }

  /** Whether they have told a copy that has lost its disk whatever it was counted for, unless a majority has lost it. */
  get isLevelled(): boolean {
    const heard = [...this.#voters.values()].filter(({ hasLevelled }) => hasLevelled);
    // Of so many whole ones one has it. Who is blank may have been counted for it too: then only all will do.
    const whole = heard.filter(({ isBlank }) => !isBlank).length;
    return heard.length === this.#voters.size || whole > this.size - this.needed('quorum');
  }

  /** How many copies can be counted on now, with this one. */
  get reachable(): number {
    return 1 + [...this.#voters.values()].filter(isCounted).length;
  }

  /** How many copies can answer a read now, with this one. A copy that feeds this one may be too far ahead. */
  get readable(): number {
    return 1 + [...this.#voters.values()].filter((peer) => isCounted(peer) && !peer.isFeeding).length;
  }

  /** Whether `work` has something to do. */
  get hasWork(): boolean {
    for (const { feed } of this.#peers.values()) if (feed?.hasRoom === true) return true;
    return false;
  }

  /** How far each of the others holds what was changed here. */
  standing(): readonly { readonly node: NodeId; readonly isUp: boolean; readonly behind: number }[] {
    return [...this.#voters].map(([node, { isUp, holds }]) => ({ node, isUp, behind: this.#mark - holds }));
  }

  needed(level: Level): number {
    return level === 'one' ? 1 : level === 'all' ? this.size : majority(this.size);
  }

  up(node: NodeId, nowMs: number): void {
    const peer = this.#peers.get(node);
    if (peer === undefined) return;
    Object.assign(peer, unheard(), { isUp: true });
    this.#ask(node, peer, nowMs);
  }

  lost(node: NodeId): void {
    const peer = this.#peers.get(node);
    if (peer !== undefined) Object.assign(peer, unheard());
  }

  /** This copy has changed its state. Returns the mark that others have to hold. */
  changed(updates: readonly Uint8Array[], answer?: Uint8Array): number {
    this.#changes.push(...updates);
    this.#mark += 1;
    if (answer === undefined) return this.#mark;
    this.#answers.push(answer);
    this.#recentAnswers.add(answer, this.#mark);
    return this.#mark;
  }

  /** The newest mark that so many copies hold, given that this one does. */
  reached(level: Level): number {
    const needs = this.needed(level) - 1;
    if (needs === 0) return this.#mark;
    const held = [...this.#voters.values()].map(({ holds }) => holds).sort((a, b) => b - a);
    return held[needs - 1] ?? 0;
  }

  /** Asks others until so many copies have answered and hold what they said together; `gathered` tells, then `settled`. */
  read(ticket: number, o: { readonly part?: string; readonly level: Level; readonly nowMs: number }): void {
    this.#gather({ ticket, part: o.part, needs: this.needed(o.level), isRead: true }, o.nowMs, 0);
  }

  /** Asks all who are there what they know of a session that has come from one of them; `gathered` tells. */
  recall(ticket: number, session: number, nowMs: number): void {
    this.#gather({ ticket, part: undefined, needs: this.reachable, isRead: false }, nowMs, session);
  }

  receive(from: NodeId, message: Message, nowMs: number): void {
    const peer = this.#peers.get(from);
    if (peer === undefined) return;
    peer.isUp = true;
    switch (message.kind) {
      case 'lacks':
        return this.#beginFeed(from, peer, message, nowMs);
      case 'told':
        return this.#received(from, peer, message, nowMs);
      case 'held':
        if (message.stream === peer.outStream) peer.holds = Math.max(peer.holds, message.mark);
        return;
      case 'asked':
        return this.#askedBy(from, message);
      case 'answered':
        return this.#answeredBy(from, message);
      case 'repair':
        for (const update of message.updates) this.#replica.take(update);
        return this.#send(from, { kind: 'repaired', ticket: message.ticket });
      case 'repaired':
        if (message.ticket > FIRST_RECEIPT) return peer.feed?.takeReceipt(message.ticket);
        return this.#holdsIt(message.ticket, from);
    }
  }

  /** Does one slice of work for each copy that is being fed, if its link has room. */
  work(nowMs: number): void {
    for (const [node, peer] of this.#peers) this.#continueFeed(node, peer, nowMs);
  }

  tick(nowMs: number): void {
    for (const [node, peer] of this.#peers) {
      if (peer.isUp && nowMs - peer.comparedMs >= COMPARE_EVERY_MS) this.#ask(node, peer, nowMs);
      this.#keepFeedAlive(node, peer, nowMs);
    }
    for (const gathering of this.#gatherings.values()) {
      if (nowMs < gathering.untilMs) continue;
      this.#gatherings.delete(gathering.ticket);
      if (gathering.isRead) this.#failed.push(gathering.ticket);
      else this.#replica.gathered(gathering.ticket);
    }
  }

  /** Before this time, `tick` has nothing to do. */
  get idleUntilMs(): number {
    let untilMs = this.#gatherings.size > 0 ? Number.NEGATIVE_INFINITY : Number.POSITIVE_INFINITY;
    for (const { comparedMs, feed, isUp } of this.#peers.values()) {
      if (feed !== undefined) return Number.NEGATIVE_INFINITY;
      if (isUp) untilMs = Math.min(untilMs, comparedMs + COMPARE_EVERY_MS);
    }
    return untilMs;
  }

  collect(): Effects {
    if (this.#changes.length > 0) this.#sendChanges();
    const effects = {
      envelopes: this.#envelopes,
      settled: this.#settled,
      failed: this.#failed,
    };
    [this.#envelopes, this.#settled, this.#failed] = [[], [], []];
    return effects;
  }

  #sendChanges(): void {
    const [updates, answers] = [this.#changes, this.#answers];
    [this.#changes, this.#answers] = [[], []];
    for (const [node, peer] of this.#peers) {
      if (isFed(peer))
        this.#publish(node, peer, { updates, mark: peer.feed === undefined ? this.#mark : 0, isLevel: false }, answers);
    }
  }

  /** A new stream: what was told under others before is not waited for. */
  #ask(node: NodeId, peer: Peer, nowMs: number): void {
    this.#stream += 1;
    peer.inStream = this.#stream;
    peer.inNumber = 0;
    peer.comparedMs = nowMs;
    this.#send(node, { kind: 'lacks', stream: peer.inStream, seen: this.#replica.seen() });
  }

  #beginFeed(node: NodeId, peer: Peer, { stream, seen }: Extract<Message, { kind: 'lacks' }>, nowMs: number): void {
    // A copy may ask again while it is fed, so a walk that began anew each time might never end.
    // A copy takes the updates of an abandoned stream too, and keeps asking.
    if (peer.feed !== undefined) return;
    // What was changed and not yet told is in the state already.
    if (this.#changes.length > 0) this.#sendChanges();
    peer.feed = new Feed(this.#replica.sinceInSlices(seen));
    peer.feedAnswers = this.#recentAnswers.after(peer.holds);
    peer.outStream = stream;
    peer.outNumber = 0;
    this.#continueFeed(node, peer, nowMs);
  }

  #continueFeed(node: NodeId, peer: Peer, nowMs: number): void {
    const { feed } = peer;
    const part = feed?.hasRoom === true ? feed.step() : undefined;
    if (feed === undefined || part === undefined) return;
    const { updates, isLast } = part;
    if (isLast) {
      // The mark covers the changes that were made during the feed, so they go first.
      if (this.#changes.length > 0) this.#sendChanges();
      peer.feed = undefined;
      this.#publish(node, peer, { updates, mark: this.#mark, isLevel: true }, peer.feedAnswers);
      peer.feedAnswers = [];
      return;
    }
    this.#publish(node, peer, { updates, mark: 0, isLevel: false });
    feed.sentMs = nowMs;
    feed.expectReceipt(++this.#receipt);
    this.#send(node, { kind: 'repair', ticket: this.#receipt, updates: [] });
  }

  /** A long walk may find nothing to send, and a receipt may be lost. */
  #keepFeedAlive(node: NodeId, peer: Peer, nowMs: number): void {
    const { feed } = peer;
    if (feed === undefined || nowMs - feed.sentMs < ASK_AGAIN_MS) return;
    feed.sentMs = nowMs;
    this.#publish(node, peer, { updates: [], mark: 0, isLevel: false });
    if (feed.lastAwaited !== undefined) this.#send(node, { kind: 'repair', ticket: feed.lastAwaited, updates: [] });
  }

  #publish(
    node: NodeId,
    peer: Peer,
    said: { readonly updates: readonly Uint8Array[]; readonly mark: number; readonly isLevel: boolean },
    answers: readonly Uint8Array[] = [],
  ): void {
    peer.outNumber += 1;
    const isBlank = !this.#replica.isLevel;
    const told = { kind: 'told', stream: peer.outStream, number: peer.outNumber, isBlank, ...said } as const;
    this.#send(node, answers.length === 0 ? told : { ...told, answers });
  }

  #received(node: NodeId, peer: Peer, message: Extract<Message, { kind: 'told' }>, nowMs: number): void {
    const { stream, number, mark, isBlank, isLevel, updates } = message;
    // A state takes them in any order; what is missing between them the stream tells. One that is refused throws
    // before it counts, so that the next part shows a gap.
    for (const update of updates) this.#replica.take(update);
    if (stream !== peer.inStream) {
      // The question was lost, if it is old: nobody answers it, and the former stream goes on.
      if (nowMs - peer.comparedMs >= ASK_AGAIN_MS) this.#ask(node, peer, nowMs);
      return;
    }
    if (number !== peer.inNumber + 1) return this.#ask(node, peer, nowMs);
    if (message.answers !== undefined) this.#learnAnswers(message.answers);
    peer.inNumber = number;
    if (isLevel) Object.assign(peer, { hasLevelled: true, isBlank });
    peer.isFeeding = mark === 0;
    // Comparing again would only abandon a feed that makes progress.
    if (peer.isFeeding) peer.comparedMs = nowMs;
    if (mark > 0) this.#send(node, { kind: 'held', stream, mark });
  }

  #learnAnswers(answers: readonly Uint8Array[]): void {
    const news = this.#replica.learnAnswers?.(answers) ?? [];
    // A view would keep its whole message in memory.
    for (const answer of news) this.#recentAnswers.add(new Uint8Array(answer), this.#mark);
  }

  #gather(asked: Pick<Gathering, 'ticket' | 'part' | 'needs' | 'isRead'>, nowMs: number, session: number): void {
    const { ticket, part } = asked;
    const gathering: Gathering = {
      ...asked,
      untilMs: nowMs + (asked.isRead ? READ_MS_MAX : RECALL_MS_MAX),
      answered: new Map(),
      holding: new Set(),
      isGathered: false,
    };
    this.#gatherings.set(ticket, gathering);
    let seen: Uint8Array | undefined;
    for (const [node, peer] of this.#voters) {
      if (!isCounted(peer) || (peer.isFeeding && asked.isRead)) continue;
      // Its feed brings the updates, so it's asked only for the session.
      const known = peer.isFeeding ? this.#replica.seen(NO_PART) : (seen ??= this.#replica.seen(part));
      this.#send(node, { kind: 'asked', ticket, session, seen: known });
    }
    this.#advance(gathering);
  }

  #askedBy(node: NodeId, { ticket, session, seen }: Extract<Message, { kind: 'asked' }>): void {
    const replica = this.#replica;
    if (!replica.isOpen) return;
    const remembered = session === 0 ? NONE : replica.remembered(session);
    if (!replica.isFarBehind(seen)) {
      const updates = replica.since(seen);
      this.#send(node, { kind: 'answered', ticket, seen: replica.seenLike(seen), session: remembered, updates });
    } else if (remembered.length > 0) {
      // Only a feed can bring so much. Without the updates, this must not count as an answer.
      this.#send(node, { kind: 'answered', ticket: NO_TICKET, seen: NONE, session: remembered, updates: [] });
    }
  }

  #answeredBy(node: NodeId, message: Extract<Message, { kind: 'answered' }>): void {
    for (const update of message.updates) this.#replica.take(update);
    if (message.session.length > 0) this.#replica.learn(message.session);
    const gathering = this.#gatherings.get(message.ticket);
    if (gathering === undefined || gathering.answered.has(node)) return;
    gathering.answered.set(node, message.seen);
    if (gathering.isGathered) this.#secure(gathering, node, message.seen);
    else this.#advance(gathering);
  }

  #advance(gathering: Gathering): void {
    const { ticket, answered, needs, isRead } = gathering;
    if (answered.size + 1 < needs) return;
    gathering.isGathered = true;
    this.#replica.gathered(ticket);
    if (!isRead) this.#gatherings.delete(ticket);
    else if (needs === 1) this.#settle(gathering);
    // Against all that was read: the last to answer may have known what the first did not.
    else for (const [node, seen] of answered) this.#secure(gathering, node, seen);
  }

  #secure({ ticket }: Gathering, node: NodeId, seen: Uint8Array): void {
    if (this.#replica.isAllIn(seen)) this.#holdsIt(ticket, node);
    else if (!this.#replica.isFarBehind(seen)) {
      this.#send(node, { kind: 'repair', ticket, updates: this.#replica.since(seen) });
    }
  }

  #holdsIt(ticket: number, node: NodeId): void {
    const gathering = this.#gatherings.get(ticket);
    if (gathering === undefined) return;
    gathering.holding.add(node);
    this.#settle(gathering);
  }

  #settle({ ticket, isGathered, holding, needs }: Gathering): void {
    if (!isGathered || holding.size + 1 < needs) return;
    this.#gatherings.delete(ticket);
    this.#settled.push(ticket);
  }

  #send(to: NodeId, message: Message): void {
    this.#envelopes.push({ to, message });
  }
}

function unheard(): Peer {
  return {
    isUp: false,
    outStream: 0,
    outNumber: 0,
    holds: 0,
    feed: undefined,
    feedAnswers: [],
    inStream: 0,
    inNumber: 0,
    isFeeding: false,
    hasLevelled: false,
    isBlank: false,
    comparedMs: 0,
  };
}

/** It has asked, and hears of each change. */
function isFed({ outStream }: Peer): boolean {
  return outStream > 0;
}

/** It has been sent all that it lacked, so it can confirm a change. */
function isCounted(peer: Peer): boolean {
  return isFed(peer) && peer.feed === undefined;
}
