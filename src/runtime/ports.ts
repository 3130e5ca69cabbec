// The ports through which the cores reach the outside. Adapters and the simulator implement them.
//
// Nothing below `adapters` and `cli` reaches the machine in any other way. Callbacks, not promises:
// the loop in `group-loop.ts` decides when things happen.
import type { Outcome } from '../base/errors.ts';
import type { NodeId } from '../base/id.ts';
import type { Pace } from '../base/pace.ts';
import type { AuditLine, Fact } from '../wire/staff/audit-log.ts';
import type { DailySums, PlayerDay, SumsSpan } from '../wire/staff/daily-sums.ts';
import type { EventBatch } from '../wire/events/events.ts';
import type { IssuerLogIn } from '../wire/accounts/log-ins.ts';
import type { TapRecord, TappedQuery } from '../wire/status/tap.ts';
import type { AuditExtent, Span } from '../wire/staff/audit-spans.ts';

/** The port through which a node reads the time and sets timers. */
export interface Clock {
  /** Returns whole milliseconds since an arbitrary origin. The value never decreases. */
  monotonicMs(): number;
  /** Returns Unix milliseconds. The value may jump, so it's only used for timestamps. */
  wallMs(): number;
  /** Calls `wake` once, at or after the monotonic time `atMs`. Returns a function that cancels the timer. */
  wakeAt(atMs: number, wake: () => void): () => void;
  /** Calls `run` after all input that the machine has already received is delivered. */
  defer(run: () => void): void;
  /** All nodes of the world read this same clock, so none checks it against the others. */
  readonly isShared?: boolean;
}

/** The port for cryptographically secure random bytes, used for salts, nonces and keys. */
export interface Entropy {
  /** Returns `count` random bytes. */
  bytes(count: number): Uint8Array;
}

/** The port for connections to the world's other nodes. Messages may be lost or reordered, and queues are bounded. */
export interface Peers {
  /**
   * Queues a frame until `flush`. The frame must not be empty. It's dropped if the connection is down or its queue is
   * full.
   */
  send(to: NodeId, frame: Uint8Array): void;
  /** Sends all queued frames. */
  flush(): void;
  /**
   * Returns whether the node is connected and has recently sent something. Where connections open on demand, a node that
   * hasn't been dialled yet counts as connected too, and `send` dials it.
   */
  connected(to: NodeId): boolean;
  /** Returns whether a connection stands and works. A port without this method has none that open on demand. */
  linked?(to: NodeId): boolean;
  /** Returns whether a connection stands, even a silent one. A port without this method has no silent ones. */
  stands?(to: NodeId): boolean;
  /** Lets the node choose its connections. A port without it connects to all nodes, however many there are. */
  readonly dialler?: Dialler;
  /** Lets the port save keepalives between two nodes while `isUnused` returns true at both. */
  restWhile?(isUnused: () => boolean): void;
  /** Sets the listener that receives frames and changes of connections. */
  listen(listener: PeerListener): void;
  /** Closes all connections. */
  close(): Promise<void>;
}

/** Opens and closes single connections of a `Peers` port. */
export interface Dialler {
  /** From now on the port dials only the nodes that `dial` names. Its connections stay, and it still accepts others. */
  dialOnDemand(): void;
  /** Connects to the node, and again after each failure, until `hangUp`. Returns false if it can't even try now. */
  dial(to: NodeId): boolean;
  /** Closes the connection, and stops dialling the node. */
  hangUp(to: NodeId): void;
}

/** Returns whether a frame reaches the node without a new connection. */
export function isLinked(peers: Pick<Peers, 'connected' | 'linked'>, node: NodeId): boolean {
  return peers.linked?.(node) ?? peers.connected(node);
}

/** Receives frames from other nodes, and learns when their connections change. */
export interface PeerListener {
  /** Called for each frame from another node. The listener may keep `frame`. */
  received(from: NodeId, frame: Uint8Array): void;
  /** Called when a connection to the node is established. */
  up(node: NodeId): void;
  /** Called when a connection breaks. The node's process may have died, but this is no proof. */
  lost(node: NodeId): void;
  /** Called after each failed attempt to connect to a node that `Dialler.dial` has named. */
  missed?(node: NodeId): void;
  /**
   * Called once after `lost` if the node's machine refuses connections to its port. This means that the process has
   * ended, unless a proxy or firewall answered for the machine.
   */
  refused?(node: NodeId): void;
  /**
   * Called after each failed attempt to connect, if the cause won't go away by itself. `why` completes the sentence "no
   * link with it: ". The problem is over when `up` is called.
   */
  unreachable?(node: NodeId, why: string): void;
}

/** How a batch fared. `unknown`: it may still arrive, and must be published again. */
export type Published = { readonly kind: 'taken'; readonly upTo: number } | { readonly kind: 'unknown' };

/**
 * Carries events from one log of the world to another: at least once, and in order as long as the caller
 * publishes the next batch of an origin for a destination only when the one before is settled. Each
 * batch begins with the first event that is not known to be taken.
 */
export interface Events {
  /**
   * Brings a batch to its destination. `told` is called exactly once, never with `taken` before every
   * event up to there is where no crash of a minority can undo it: the origin then forgets them. A
   * destination that is away costs a bounded time, and holds up no other one.
   */
  publish(batch: EventBatch, told: (published: Published) => void): void;
}

/**
 * The result of a request to an external service. `unavailable` means that nothing was done, as far as is known.
 * `uncertain` means that it may have been done. `why` explains it to operators, and never contains a password.
 * `isDamaged` means that the service works, but the stored bytes are wrong.
 */
export type EngineAnswer<Value> =
  | { readonly kind: 'done'; readonly value: Value }
  | { readonly kind: 'unavailable' | 'uncertain'; readonly why: string; readonly isDamaged?: true };

/** Lines out of the audit log of one log, none missing between `after` and `upTo` unless it says so. */
export interface ArchiveBatch {
  readonly log: string;
  readonly after: number;
  readonly upTo: number;
  /** The log's time at `upTo`, Unix ms. */
  readonly atMs: number;
  readonly lines: readonly AuditLine[];
  /** No member had all lines between: some may be missing. */
  readonly hasGap?: boolean;
}

/** The JavaScript heap of a node's process. */
export interface HeapUse {
  /** Garbage doesn't count. */
  readonly liveBytes: number;
  /** The process ends if it needs more. */
  readonly limitBytes: number;
}

/** On the disk where a node keeps its data. */
export interface DiskRoom {
  readonly auditLogBytes: number;
  readonly freeBytes: number;
  /** The time of the oldest file that a repair, a move or a restore has set aside, in Unix ms. */
  readonly oldestAsideMs?: number | undefined;
}

/** What the archive has of one log. */
export interface ArchivedLog {
  readonly place: number;
  readonly atMs: number;
}

/** Lines of a log that no member had when they were due: places above `after`, up to `upTo`. */
export interface ArchiveGap {
  readonly log: string;
  readonly after: number;
  readonly upTo: number;
}

export interface LoggedLine {
  readonly log: string;
  readonly line: AuditLine;
}

/** What the players of a log had at a place of it. */
export interface ArchivedBalances {
  readonly place: number;
  readonly players: readonly { readonly player: number; readonly gold: number }[];
  /** Shards with homes share their balances. This then has the position of each. */
  readonly places?: ReadonlyMap<string, number>;
  /** Absent if the archive has no stacks. */
  readonly stacks?: readonly { readonly player: number; readonly kind: string; readonly count: number }[];
}

/** Selects the rows of the last `moments` different times before `beforeMs`. So a read never ends within a millisecond. */
export interface NewestRows {
  readonly beforeMs: number;
  readonly moments: number;
}

/** The port for the archive: SQL tables outside the world, built from the audit logs, that a studio can query. */
export interface Archive {
  /** Returns the position that the archive has reached in each log, by the log's name. */
  places(): Promise<EngineAnswer<ReadonlyMap<string, ArchivedLog>>>;
  /** Returns the ranges before these positions that the archive lacks. */
  gaps(): Promise<EngineAnswer<readonly ArchiveGap[]>>;
  /**
   * Stores a whole batch and its new position atomically. Returns `false` if the archive's position isn't
   * `batch.after`.
   */
  take(batch: ArchiveBatch): Promise<EngineAnswer<boolean>>;
  /** Returns the next lines with moves after a position, in log order. The list is empty at the end of the log. */
  lines(log: string, after: number): Promise<EngineAnswer<readonly AuditLine[]>>;
  /**
   * Returns players' balances at the position that lies `moves` moves before the time `atMs`. If there are fewer moves,
   * the position is 0.
   */
  balancesBefore(
    log: string,
    before: { readonly atMs: number; readonly moves: number },
  ): Promise<EngineAnswer<ArchivedBalances>>;
  /**
   * Returns all lines that move an item or a player's goods, in no particular order. Other moves in these lines may be
   * missing.
   */
  story(
    subject: { readonly kind: 'player' | 'item'; readonly id: number },
    newest?: NewestRows,
  ): Promise<EngineAnswer<readonly LoggedLine[]>>;
  /** Runs a user's SQL query read-only, and returns its first column. */
  numbers(select: string): Promise<EngineAnswer<readonly number[]>>;
  /**
   * Returns the rows of a feature's table whose `column` has one of these texts. `of` names the table as
   * `feature.table`. `newest` goes by the rows' column `atMs`.
   */
  things(
    of: string,
    column: string,
    texts: readonly string[],
    newest?: NewestRows,
  ): Promise<EngineAnswer<readonly Fact[]>>;
  /** Returns a player's chat messages. It reads the whole table. */
  said(player: number): Promise<EngineAnswer<readonly ArchivedMessage[]>>;
  /** Blanks everything that these players ever wrote in a log. */
  erase(log: string, players: readonly number[]): Promise<EngineAnswer<null>>;
  /**
   * Deletes all contents, so that the archive is rebuilt from the audit log. The logs in `kept` keep their rows.
   * A log with a position there goes back to it, and loses its gaps after it.
   */
  clear(kept?: ReadonlyMap<string, ArchivedLog | undefined>): Promise<EngineAnswer<null>>;
  /** Returns the daily sums that `take` keeps, as of one moment. */
  sums(span: SumsSpan): Promise<EngineAnswer<DailySums>>;
  /** Adds some of the moves that an earlier release has entered to the sums. Returns `false` if none was left. */
  sumOlder(): Promise<EngineAnswer<boolean>>;
  /** Stores counts of players, and replaces those of the same days. */
  keepPlayerDays(days: readonly PlayerDay[]): Promise<EngineAnswer<null>>;
  /** Closes the database. */
  close(): Promise<void>;
}

/**
 * The end of a log in an external service, and the node that may append to it. It only grows: first by epoch, then by
 * position.
 */
export interface LogHead {
  readonly epoch: number;
  /** The leader's node ID, or 0 while there is no leader. */
  readonly leader: number;
  /** The position of the last entry. */
  readonly last: number;
}

/** A part of a log in an external service, with the log's current head. */
export interface LogPage {
  readonly head: LogHead;
  /**
   * The batches in order, starting with the one that holds the first position after `after`. A long log needs several
   * reads.
   */
  readonly batches: readonly Uint8Array[];
}

/**
 * The port for a group's log in an external service, such as etcd. The service stores it on most of its disks. Each
 * change compares the whole head atomically, so a writer with an outdated head changes nothing.
 */
export interface CommandLog {
  /** Reads the head and the batches after a position. The read is linearizable. */
  read(after: number): Promise<EngineAnswer<LogPage>>;
  /**
   * Replaces the head `from` with `to`, and appends `batch`, which must end at `to.last`. Returns the resulting head.
   * That is `to` if this attempt or an earlier one succeeded, and otherwise another writer's head.
   */
  advance(from: LogHead, to: LogHead, batch?: Uint8Array): Promise<EngineAnswer<LogHead>>;
  /** Deletes the batches that end at or before this position. */
  trim(upTo: number): Promise<EngineAnswer<null>>;
}

/** A value to store in the cache. */
export interface CachedValue {
  readonly key: string;
  readonly value: string;
  /**
   * The value's version: a log position or a time. A value with a lower version never replaces one with a higher
   * version.
   */
  readonly place: number;
  /** How long the cache keeps the value, in milliseconds. */
  readonly forMs: number;
}

/**
 * The port for a cache that all gateways share, such as Redis. Any value may be stale or missing, so no guarantee may
 * depend on it. Each request succeeds or fails quickly.
 */
export interface Cache {
  /** A problem that an operator should know about. It's absent while nothing is wrong. */
  readonly trouble?: string | undefined;
  /** Returns the values in the order of the keys, with `undefined` for each missing one. */
  get(keys: readonly string[]): Promise<EngineAnswer<readonly (string | undefined)[]>>;
  /** Stores values. A value never replaces one with a higher `place`. */
  put(values: readonly CachedValue[]): Promise<EngineAnswer<null>>;
  /**
   * Counts one call against a rate limit that all gateways share. Returns 0 if the call is allowed. Otherwise it
   * returns how many milliseconds too early the call is, and doesn't count it.
   */
  charge(key: string, pace: Pace): Promise<EngineAnswer<number>>;
  /** Closes the connection to the cache. */
  close(): Promise<void>;
}

/** One record of a stream. Both the world and a studio's other programs can read it. */
export interface StreamRecord {
  /** The subject of the record. */
  readonly key: string;
  /** The content for other programs, as documented and versioned JSON. */
  readonly value: Readonly<Record<string, unknown>>;
  /** The content in BlueMarble's own encoding. */
  readonly body: Uint8Array;
}

/**
 * The port for streams of records on a server such as Kafka, which a studio's other programs can read, too. Records may
 * be duplicated, and the server deletes old ones.
 */
export interface Streams {
  /** Appends records to a stream, in order. Returns the position after the last of them. */
  append(stream: string, records: readonly StreamRecord[]): Promise<EngineAnswer<number>>;
  /**
   * Passes the records of `streams` to `take`, in each stream's order, from the saved position of this reader. A record
   * is delivered again unless `take` resolved and the reader's position was saved afterwards.
   */
  follow(reader: string, streams: readonly string[], take: TakeRecords): { stop(): Promise<void> };
  /** Returns the position up to which a reader has consumed a stream. */
  taken(reader: string, stream: string): Promise<EngineAnswer<number>>;
  /** What an operator should change on the servers. It's `undefined` if nothing is wrong, or nothing is known yet. */
  readonly trouble: string | undefined;
  /** Closes the connections to the servers. */
  close(): Promise<void>;
}

export type TakeRecords = (stream: string, bodies: readonly Uint8Array[]) => Promise<void>;

/** One player's connection, as the gateway sees it. */
export interface PlayerLink {
  /** The number that identifies this connection at its gateway. */
  readonly number: number;
  /** The player's public IP address or network. It's absent for this machine, private networks and trusted proxies. */
  readonly address?: string | undefined;
  /** Queues a text frame. Returns `false` if the connection is closed. */
  sendText(text: string): boolean;
  /** Like `sendText`, for a frame that isn't urgent. It may wait up to 100 ms for the link's next frame, and keeps its order. */
  sendShared?(text: string): boolean;
  /** Queues a binary frame. Returns `false` if the connection is closed. */
  sendBinary(bytes: Uint8Array): boolean;
  /** Returns how many bytes are waiting to be sent. A high number indicates a slow client. */
  queuedBytes(): number;
  /** Closes the connection with a WebSocket code, and a reason for the game's developer. */
  close(code: number, reason: string): void;
  /** Whether the client has come through a proxy, a tunnel or the public port. It then can't dial this machine's other ports. */
  readonly isProxied?: boolean;
  /** Connects the player with the first of these gateways that answers, and sends `first` there. Only `closed` follows. */
  passOn?(addresses: readonly string[], first: string): void;
}

/** Receives players' connections and their frames. */
export interface PlayerListener {
  /** The number of open connections on all of its ports. It's absent if the listener has only one port. */
  readonly links?: number;
  /** Called when a player connects. */
  opened(link: PlayerLink): void;
  /** Called for each text frame. */
  text(link: PlayerLink, text: string): void;
  /** Called for each binary frame. */
  binary(link: PlayerLink, bytes: Uint8Array): void;
  /** Called when a connection has closed. */
  closed(link: PlayerLink): void;
}

/**
 * The port for a node's data folder, which has no subfolders. Any failure ends the process without a retry, because the
 * disk's contents are unknown after a failed write or sync.
 */
export interface Disk {
  /** Returns the names of all files. */
  names(): readonly string[];
  /** Returns the path of a file, for messages to operators. */
  path(name: string): string;
  /** Returns a file's contents. `bytesMax` says how many bytes the caller needs, but the result may be longer. */
  read(name: string, bytesMax?: number): Uint8Array;
  /** Writes a whole file atomically. The file is durable when this returns. */
  publish(name: string, parts: readonly Uint8Array[]): void;
  /**
   * Works like `publish`, but doesn't block. It calls `published` when the file is durable, possibly before it returns.
   * Until then, don't use the name or change the bytes.
   */
  publishSoon(name: string, parts: readonly Uint8Array[], published: () => void): void;
  /** Deletes a file. The deletion is durable when this returns. */
  remove(name: string): void;
  /** Opens a file for writing. If the file is missing, it's first created with `sizeBytes` zero bytes. */
  open(name: string, sizeBytes: number): DiskFile;
  /**
   * Creates a file with `sizeBytes` zero bytes in the background, unless it exists. Then it calls `ready`, possibly
   * before it returns. Until then, don't use the name.
   */
  prepare(name: string, sizeBytes: number, ready: () => void): void;
}

/** A data folder that can only be read. */
export type ReadDisk = Pick<Disk, 'names' | 'path' | 'read'>;

/** A file that `Disk.open` has opened for writing. */
export interface DiskFile {
  /** Writes bytes at an offset, and extends the file if necessary. You may reuse `bytes` when this returns. */
  write(bytes: Uint8Array, offset: number): void;
  /** Calls `synced` when all earlier writes are durable, possibly before it returns. */
  sync(synced: () => void): void;
  /** Sets the file's length. The change is durable after the next sync. */
  truncate(sizeBytes: number): void;
  /** Closes the file. */
  close(): void;
}

/** The port for password hashes and signatures. This work is too slow or too secret for deterministic code. */
export interface Secrets {
  /**
   * Returns a memory-hard hash of a password. The hash includes its salt and parameters. The salt is random, or follows
   * from `seed`, which must be an unguessable secret. The same password and seed give the same bytes.
   */
  hashPassword(password: string, seed?: string): Promise<Uint8Array>;
  /** Returns whether a password matches a hash from `hashPassword`. */
  verifyPassword(password: string, hash: Uint8Array): Promise<boolean>;
  /** Returns a short signature that only holders of the world's key can make. */
  sign(bytes: Uint8Array): Uint8Array;
  /** Returns whether `tag` is the signature of `bytes`. */
  verify(bytes: Uint8Array, tag: Uint8Array): boolean;
  /**
   * Signs the keys of operators and programs, which gateways must not make. It's `null` on a gateway's machine. If it's
   * absent, `sign` does this too.
   */
  readonly staff?: Pick<Secrets, 'sign' | 'verify'> | null;
  /** Returns the SHA-256 of a text as base64url. The world stores this in place of an unguessable secret. */
  digest(text: string): string;
}

/** A player's identity at another service, such as Google or Steam. */
export interface Identity {
  /** The name of the service. It never changes. */
  readonly issuer: string;
  /** The player's ID at the service. */
  readonly subject: string;
}

/** An ID token that a game got from an issuer. */
export interface ShownToken {
  readonly token: string;
  /** The nonce that the token must have, as a SHA-256 in base64url. It's `undefined` if none is expected. */
  readonly nonce: string | undefined;
  /** The current time, in Unix milliseconds. */
  readonly atMs: number;
}

/** The values that one log-in through a browser keeps from start to finish. */
export interface BrowserLogIn {
  /** Where the issuer sends the browser afterwards. */
  readonly redirectUri: string;
  readonly state: string;
  /** The PKCE verifier. The issuer's code is useless without it. */
  readonly nonce: string;
  /** The issuer's code is of no use without it (PKCE). */
  readonly verifier: string;
}

/**
 * The port for services that issue ID tokens by OpenID Connect. `rejected` means that the token or code is invalid.
 * `unavailable` means that the issuer is unreachable. No method throws.
 */
export interface Issuers {
  /**
   * Verifies an ID token and returns the player that it names. While the issuer is unreachable, it uses keys up to a
   * day old.
   */
  identityIn(logIn: IssuerLogIn, shown: ShownToken): Promise<Outcome<Identity>>;
  /** Returns the address of the issuer's log-in page. */
  pageFor(logIn: IssuerLogIn, began: BrowserLogIn): Promise<Outcome<string>>;
  /**
   * Returns the player who came back from the log-in page. `back.address` is the address that the browser was sent to,
   * with the issuer's code.
   */
  identityBack(
    logIn: IssuerLogIn,
    began: BrowserLogIn,
    back: { readonly address: string; readonly atMs: number },
  ): Promise<Outcome<Identity>>;
  /** Refreshes the issuer's keys if they're due. Call it often, so that players never wait for the keys. */
  renew(logIn: IssuerLogIn): void;
  /** Returns a problem with the issuer that an operator should know about, or `undefined` while the issuer answers. */
  trouble(logIn: IssuerLogIn): string | undefined;
}

/** The severity of a log line. */
export type LogLevel = 'debug' | 'info' | 'warn' | 'error';

/**
 * A hook by which fault tests observe the logs of groups and regions. It's called for each entry after the node applies
 * it, and before anybody gets an answer. A replay calls it again. It's also called for each query before the answer.
 */
export type Tap = (log: string, tapped: TapRecord | TappedQuery) => void;

/** The port for structured log lines. They never contain a password, token or key. */
export interface Logger {
  /** Writes one line. `event` names what happened, and `facts` become the line's fields. */
  log(level: LogLevel, event: string, facts?: Readonly<Record<string, unknown>>): void;
}

/** Lets a node run the functions of a studio's effects. */
export interface EffectHost {
  /** An error's message may hold secrets, so only `dev` and tests set this. */
  readonly logsMessages: boolean;
  /** Only `dev` and tests set this. A developer pays pretended orders at `checkout`. */
  readonly pretends?: { readonly checkout?: string | undefined } | undefined;
  /** Returns the value of an environment variable. */
  secret(name: string): string | undefined;
  /** Runs a studio's function, so that no work which it leaves behind can end the process. */
  contain<Result>(run: () => Result): Result;
}

/** A node's audit logs, as nodes copy them to each other. */
export interface AuditHistory {
  /** Returns the names of the logs that have files here. */
  logs(): readonly string[];
  /** Calls `changed` whenever a log may have a new gap. */
  watch(changed: () => void): void;
  /** Returns what the node has of a log. */
  extent(log: string): Promise<AuditExtent>;
  /** Returns the first encoded lines of a span. If a gap comes first, it returns only that gap's mark. */
  read(log: string, span: Span): Promise<Uint8Array>;
  /** Durably stores pages from another node's `read` at the start of a gap. */
  fill(log: string, gap: Span, pages: readonly Uint8Array[]): Promise<void>;
  /** Deletes the files of a log that the node has left. */
  remove(log: string): void;
}

/** A chat message, as the archive has it. */
export interface ArchivedMessage {
  readonly log: string;
  readonly number: number;
  readonly channel: string;
  readonly text: string;
  readonly timeMs: number;
}

/** An object in a bucket. */
export interface BucketObject {
  readonly key: string;
  readonly bytes: number;
}

/**
 * A bucket keeps the objects of a continuous backup: in a folder, or in S3. A key has parts of `A-Z a-z 0-9 . _ -`,
 * joined by `/`. No part begins with a dot. Every call ends within a time limit, and none throws.
 */
export interface Bucket {
  /** Stores an object durably, or replaces it. Readers see all of it or nothing. A failed call may have stored it. */
  put(key: string, bytes: Uint8Array): Promise<EngineAnswer<null>>;
  /** Returns an object's bytes, or `undefined` if the bucket has no such object. */
  get(key: string): Promise<EngineAnswer<Uint8Array | undefined>>;
  /** Lists the objects whose keys begin with `prefix`, in the order of their keys. It skips keys up to `after`. */
  list(
    prefix: string,
    range?: { readonly after?: string; readonly countMax?: number },
  ): Promise<EngineAnswer<readonly BucketObject[]>>;
  /** Removes objects, in any order. Missing ones count as removed. A failed call may have removed some. */
  remove(keys: readonly string[]): Promise<EngineAnswer<null>>;
  /** Ends the calls that are under way, and closes all connections. */
  close(): Promise<void>;
}
