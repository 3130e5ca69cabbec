// Calls that come from outside of the game: an operator's, and those of a studio's services, such as a web shop.
//
// A region node's HTTP server hands them in. What operators do is recorded first, with its reason (`staff-calls.ts`), and so is what
// programs do whose keys can be revoked. With an older key, a command is a session of its own, named after its id: a log applies it
// once however often it comes and at whichever node, and keeps the first answer for a day at least.
import { firstWithin } from '../../base/reached-limits.ts';
import { ByteReader, ByteWriter } from '../../base/bytes.ts';
import { done, InvalidInputError, type Outcome, rejected } from '../../base/errors.ts';
import type { Clock, Logger, Secrets } from '../../runtime/ports.ts';
import { encodeCommand, encodeQuery, OF_A_SERVICE } from '../../wire/calls/command.ts';
import { isTooDeep, JSON_DEPTH_MAX } from '../../wire/json-checks.ts';
import {
  FOREIGN_KEY,
  NO_ID,
  type OutsideCall,
  type OutsideRefusal,
  SHARED_ID,
  type StaffAnswer,
} from '../../wire/staff/outside-call.ts';
import { encodeWith, formOf } from '../../wire/schema.ts';
import { whereabouts } from '../../wire/space/position-calls.ts';
import { type GroupCall, type GroupCalls, isOfStore } from '../calls/group-calls.ts';
import { argsRefusal, parseArgs } from '../calls/parse-args.ts';
import type { KnownShards } from '../calls/shard-calls.ts';
import { FIND_PERSONAL } from '../../wire/personal.ts';
import { type Preview, PREVIEW, previewCall } from '../../wire/calls/preview.ts';
import { ADD_CALLER, ALL_STAFF, PLAYERS_MAX, STAFF_BYTES_MAX, type LeastRole } from '../../wire/staff/staff-calls.ts';
import { BIND_ACCOUNT } from '../../wire/staff/sign-in-marks.ts';
import type { NewCaller } from '../../system/staff-callers.ts';
import { isInRanges, type PlayerRange } from '../../system/account-numbers.ts';
import { isOwnFeature, traitsOf } from '../../world/core/stock-mark.ts';
import type { GatewayParts } from '../gateway/player-session.ts';
import { askZones, type Gathering } from '../calls/zone-calls.ts';
import { isZone, namedRegions } from '../topology/growth.ts';
import type { RegionPlan } from '../topology/topology.ts';
import { countedAgainstLimits, playersIn, shownArgsOf } from './amounts.ts';
import { CallBatches } from './call-batches.ts';
import { type CallerKey, ProvenKeys, SignedKeys } from './caller-key.ts';
import { CallerPaces } from './caller-paces.ts';
import { readConsoleKey } from './console-key.ts';
import { largerOf } from '../../wire/staff/moved-goods.ts';
import { GoodsMeter, needsMeter } from './goods-meter.ts';
import { PROOFS_OF, withAddressHidden } from './hidden-addresses.ts';
import { Looks } from './looks.ts';
import {
  isAboutServers,
  isForPrograms,
  leastRole,
  mayMake,
  OPERATOR,
  rightOf,
  roleToLook,
  withRight,
} from './permissions.ts';
import { rowCallNamed, type RowCalls, withoutHiddenColumns } from './row-calls.ts';
import { explained, faultIn, refused, whyNot } from './refusals.ts';
import { withSanctionSpan } from './sanction-spans.ts';
import { readKey, type ServiceKey } from './service-key.ts';
import { StaffCalls, type StaffCallsOptions } from './staff-calls.ts';
import { type AskingPerson, type AskSupervisor, StaffQuestions } from './staff-questions.ts';
import { APPROVE, WaitingGuard } from './waiting-guard.ts';
import { waitingListFor } from './waiting-list.ts';
import { followConfirmed, followRow, type Hop, withZoneNamed } from './zone-hops.ts';
import type { Salts } from '../topology/salts.ts';
import { NOTE_KEY } from '../../wire/staff/issued-keys.ts';
import type { IssuedKeys } from './issued-keys.ts';
import { readBagLists, readOwnedRows } from './owned-rows.ts';
import { type NamedQuery, readShardTotals } from './shard-totals.ts';
import { FIND_ROWS, findRows, RESTORE, type RowSearch } from '../../wire/staff/row-search.ts';
import { listed } from '../../base/listed.ts';
import { withZoneOffsets } from '../settings/zone-offsets.ts';
import type { SanctionCall } from '../sanctions/sanction-desk.ts';

/** Beside the first bytes of everything else that is signed with the world's key. */
const COMMAND_ID = 6;
/** Sessions from here on have 52 random bits. So they meet neither each other, nor the few of logs above 3,071. */
const OUTSIDE_SESSIONS: number = 2 ** 52;
/** Names the sessions of webhooks, where a service has its key's name. */
const WEBHOOKS = '$webhooks';
const DAY_MS = 86_400_000;
const FULL_RETRY_MS = 10_000;
const AGAIN_MS = 250;
/** Its feature says whether the world has stacks. */
const HOLDINGS = 'holdings.of';
/** Which gateways answer themselves. */
export const WHEREABOUTS = 'position.of';
/** These stand for calls in refusals. They have no row in the table of roles, so only operators may make them. */
const WIDE_SEARCH = 'a search of a whole table, a stock table or hidden columns';
const HIDDEN_VALUES = 'a correction that compares hidden columns';
/** A shop repeats its order, which may then reach the world that players use. */
const FENCED_WORLD: StaffAnswer = {
  kind: 'unavailable',
  retryAfterMs: FULL_RETRY_MS,
  detail: "another world has taken this one's place: see `bluemarble status`",
};
/** Its roles may also ask how far the sanctions have come. */
const SANCTION_LIST = 'moderation.list';
const WAITING = 'staff.waiting';
const DECLINE = 'staff.decline';
const ERASURE = 'erasures.mine';
/** An erasure that is due this soon could overtake a call. */
const ERASED_SOON_MS = 60_000;

export interface OutsideCallsOptions {
  readonly guard: StaffCallsOptions['guard'];
  readonly calls: Pick<GroupCalls, 'find' | 'hasStock' | 'ask' | 'serve'>;
  readonly regions: readonly RegionPlan[];
  readonly zones?: Gathering | undefined;
  readonly secrets: Secrets;
  readonly issued?: IssuedKeys;
  readonly salts?: () => Salts | undefined;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly survey: GatewayParts['survey'];
  readonly shards?: KnownShards | undefined;
  readonly shardsWithBags?: () => readonly number[];
  /** Returns the open shards, if they are homes. */
  readonly homes?: () => readonly number[];
  readonly isFenced?: () => boolean;
  readonly hasMixedCode?: () => boolean;
  readonly sanctionCalls?: ReadonlyMap<string, SanctionCall>;
  readonly profiles?: Pick<GatewayParts['profiles'], 'of'>;
  /** Calls that logs answer by themselves. */
  readonly rows?: RowCalls;
  readonly askSupervisor?: AskSupervisor | undefined;
}

/** A call that its log can take. */
interface Prepared {
  readonly log: number;
  readonly args: Uint8Array;
  /** What its arguments give away. */
  readonly gold: number;
  readonly items: number;
  /** Whom they act on. */
  readonly players: readonly number[];
}

/** A person, or a program with a key that can be revoked. */
interface StaffCaller extends AskingPerson {
  /** Among whose calls an id is looked for. */
  readonly scope: string;
}

export class OutsideCalls {
  readonly #o: OutsideCallsOptions;
  readonly #staff: StaffCalls;
  readonly #looks: Looks;
  readonly #questions: StaffQuestions;
  readonly #waiting: WaitingGuard;
  readonly #meter: GoodsMeter;
  readonly #paces: CallerPaces;
  readonly #batches: CallBatches;
  readonly #signed: SignedKeys;
  readonly #proven = new ProvenKeys();

  constructor(options: OutsideCallsOptions) {
    this.#o = options;
    this.#staff = new StaffCalls(options);
    this.#paces = new CallerPaces(options.clock);
    this.#batches = new CallBatches(options.clock);
    this.#signed = new SignedKeys(options.secrets);
    this.#looks = new Looks(options);
    this.#questions = new StaffQuestions({
      looks: this.#looks,
      logger: options.logger,
      askSupervisor: options.askSupervisor,
      barred: (caller, call, role) => this.#refusalOf(caller, { call, role, isForPeople: true }),
      people: () => this.#stockQuery('staff.callers', { programs: false }),
    });
    this.#meter = new GoodsMeter({
      ask: (...sent) => this.#send(...sent),
      query: (...asked) => this.#stockQuery(...asked),
      isRegion: (log) => this.#o.regions.some(({ number }) => number === log),
      hubOf: (log) => (this.#o.homes?.().includes(log) === true ? (this.#o.calls.find(HOLDINGS)?.group ?? log) : log),
    });
    this.#waiting = new WaitingGuard(this.#staff, (...asked) => this.#stockQuery(...asked));
  }

  async ask(asked: OutsideCall): Promise<StaffAnswer> {
    return withZoneNamed(await this.#answer(asked), this.#o.regions);
  }

  /** Makes the command of a webhook whose request is checked. */
  async deliver(name: string, { id, args }: { readonly id: string; readonly args: unknown }): Promise<StaffAnswer> {
    // A publish may have removed it during the check.
    const call = this.#o.calls.find(name);
    if (call?.webhook === undefined) return refused('unknown-call', `this world has no webhook ${name}`);
    const asked = { call: name, args, key: '', id };
    const prepared = this.#prepared(call, asked, WEBHOOKS);
    if ('kind' in prepared) return prepared;
    const session = this.#sessionOf(WEBHOOKS, asked);
    return followRow(prepared.log, (hop) => this.#command(call, hop, { args: prepared.args, session }));
  }

  async #answer(asked: OutsideCall): Promise<StaffAnswer> {
    const { clock, secrets, issued } = this.#o;
    if (isTooDeep(asked.args)) return refused('bad-arguments', `args must have at most ${JSON_DEPTH_MAX} levels`);
    if (this.#o.isFenced?.() === true && this.#isCommand(asked)) return FENCED_WORLD;
    const own = this.#signed.read(asked.key);
    const salts = this.#o.salts?.();
    if (own !== undefined && !this.#proven.passes(secrets, own, salts))
      return refused('wrong-key', 'a drain has ended this key: make another with `bluemarble access keys renew`');
    if (own !== undefined) return this.#askedByOwnKey(own, asked);
    const current = readKey(secrets, asked.key, salts);
    const person = current === undefined ? readConsoleKey(secrets, asked.key, salts) : undefined;
    if (person !== undefined && person.endsAtMs > clock.wallMs())
      return this.#askedByOwnKey(person, asked.id === NO_ID ? { ...asked, id: undefined } : asked, true);
    const found = current === undefined && salts?.staff && issued ? await issued.find(asked.key) : done(current);
    if (found.kind !== 'done') return found;
    const key = found.value;
    const orEnded = salts?.staff ? ', or a drain has ended it' : '';
    if (key === undefined) return refused('wrong-key', FOREIGN_KEY + orEnded);
    if (key.endsAtMs <= clock.wallMs())
      return refused(
        'wrong-key',
        `the key of ${key.name} has ended: make another with \`bluemarble access service-key\``,
      );
    if (key.calls !== undefined) return this.#askedByService(key, asked);
    if (asked.call === NOTE_KEY && issued !== undefined) return issued.note(asked.args);
    return this.#askedByStaff(asked, { by: asked.by || key.name, scope: key.name, keyNumber: 0 });
  }

  #isCommand({ call, confirms, region }: OutsideCall): boolean {
    return confirms !== undefined || (this.#o.calls.find(call) ?? this.#o.rows?.find(call, region))?.mode === 'command';
  }

  /** The key of a person or a program. The log of staff calls decides what it opens. */
  async #askedByOwnKey(
    { name, number: keyNumber }: CallerKey,
    asked: OutsideCall,
    isInConsole = false,
  ): Promise<StaffAnswer> {
    if (!this.#staff.isThere && keyNumber !== 0)
      return refused('not-allowed', 'this world lacks the stock feature `staff`, which has the keys');
    const answer = (): Promise<StaffAnswer> =>
      this.#askedByStaff(asked, { by: name, scope: name, keyNumber, isInConsole });
    return this.#paces.admit(keyNumber) ?? (this.#isCommand(asked) ? this.#batches.run(answer) : answer());
  }

  async #askedByStaff(asked: OutsideCall, caller: StaffCaller): Promise<StaffAnswer> {
    const { by } = caller;
    if (asked.confirms !== undefined) return this.#confirm(asked.confirms, caller, asked);
    const aboutStaff = this.#questions.answer(asked, caller);
    if (aboutStaff !== undefined) return aboutStaff;
    if (asked.call === WHEREABOUTS) return (await this.#barred(caller, asked)) ?? this.#whereabouts(asked);
    const aboutSanctions = this.#o.sanctionCalls?.get(asked.call);
    if (aboutSanctions !== undefined) return this.#sanctionCall(aboutSanctions, asked, caller);
    if (asked.call === FIND_ROWS && this.#o.rows !== undefined) return this.#search(this.#o.rows, asked, caller);
    // Calls on rows need the feature `staff`.
    const found =
      this.#o.calls.find(asked.call) ??
      (this.#staff.isThere ? this.#o.rows?.find(asked.call, asked.region) : undefined);
    if (found === undefined) return refused('unknown-call', `this world has no call ${asked.call}`);
    const call = withRight(found);
    if (asked.as !== undefined)
      return (await this.#barred(caller, asked)) ?? this.#asPlayer(call, asked, { player: asked.as, by });
    if (!mayMake(OPERATOR, call)) return refused('not-allowed', whyNot(OPERATOR, call));
    // Whoever binds an account to a colleague could confirm their own calls.
    if (call.name === BIND_ACCOUNT && caller.keyNumber !== 0)
      return (await this.#barred(caller, asked, call)) ?? refused('not-allowed', `${call.name} needs the world's key`);
    if (caller.isInConsole === true && isAboutServers(call))
      return refused('not-allowed', `${call.name} changes the servers, so only the command line makes it`);
    const prepared = this.#prepared(call, asked, by);
    if ('kind' in prepared) return (await this.#barred(caller, asked, call)) ?? prepared;
    const { log, args, players } = prepared;
    if (call.mode === 'query')
      return (
        (await this.#barred(caller, asked, call)) ??
        (await this.#unnoted(call.name === FIND_PERSONAL ? players : [], asked, by)) ??
        this.#shownTo(caller, asked, call, await this.#read(call, prepared, asked.args))
      );
    const tooLow =
      this.#o.rows?.revealsHidden(call, asked.args) && (await this.#barredFrom(HIDDEN_VALUES, caller, asked));
    if (tooLow) return tooLow;
    if (asked.isPreview === true) {
      const isOperator = (await this.#barredFrom(HIDDEN_VALUES, caller, asked)) === undefined;
      return (await this.#barred(caller, asked, call)) ?? this.#preview(call, prepared, { isOperator });
    }
    const fault = faultIn(call, asked) ?? this.#faultInKey(call, asked) ?? (await this.#erased(call, players));
    if (fault !== undefined) return fault;
    const late = await this.#waiting.refusalOfCall(call.name, asked.args);
    if (late !== undefined) return (await this.#barred(caller, asked, call)) ?? late;
    const { scope, keyNumber } = caller;
    const gift =
      call.name === DECLINE
        ? await this.#waiting.giftOf((asked.args as { readonly staffCall: number }).staffCall)
        : undefined;
    const outcome = await (this.#staff.isThere
      ? followRow(log, (hop) => this.#recorded(call, asked, { ...prepared, ...caller }, hop))
      : followRow(log, (hop) => this.#command(call, hop, { args, session: this.#sessionOf(scope, asked) })));
    // People, not services: so few that each can have a line.
    if (keyNumber === 0)
      this.#o.logger.log('info', 'operator-call', { by: scope, call: call.name, id: asked.id, outcome: outcome.kind });
    // A declined gift can never open. If this call fails, `status` names the gift.
    if (gift !== undefined && outcome.kind === 'done')
      await this.#askedByStaff({ ...asked, call: 'gifts.withdraw', args: { gift } }, caller);
    return outcome;
  }

  async #sanctionCall(call: SanctionCall, asked: OutsideCall, caller: StaffCaller): Promise<StaffAnswer> {
    if (!call.isCommand)
      return (await this.#barredFrom(call.right ?? SANCTION_LIST, caller, asked)) ?? call.answer(asked.args, caller.by);
    if (caller.keyNumber !== 0) return refused('not-allowed', `${asked.call} needs the world's key`);
    if (asked.isPreview === true) return rejected('no-preview', 'it changes several logs');
    const outcome = await call.answer(asked.args, caller.by);
    const facts = { by: caller.scope, call: asked.call, id: asked.id, outcome: outcome.kind };
    this.#o.logger.log('info', 'operator-call', facts);
    return outcome;
  }

  /** A lead sees rows only after the log has noted whom they are about. */
  async #search(rows: RowCalls, asked: OutsideCall, caller: StaffCaller): Promise<StaffAnswer> {
    const barred = await this.#barredFrom(FIND_ROWS, caller, asked);
    if (barred !== undefined) return barred;
    let search: RowSearch;
    try {
      search = parseArgs(findRows.args, asked.args, FIND_ROWS, 0);
    } catch (cause) {
      if (!(cause instanceof InvalidInputError)) throw cause;
      return refused('bad-arguments', cause.message);
    }
    const isWide = rows.isWide(search);
    const tooLow = isWide ? await this.#barredFrom(WIDE_SEARCH, caller, asked) : undefined;
    if (tooLow !== undefined) return tooLow;
    const max = isWide ? search.max : Math.min(search.max ?? PLAYERS_MAX, PLAYERS_MAX);
    const found = await rows.search({ ...search, max }, asked.region, (...sent) => this.#send(...sent));
    if (found.kind !== 'done') return found;
    const { players, ...page } = found.value;
    const notes = isWide ? [] : players.map((player) => this.#unnoted([player], asked, caller.by));
    return (await Promise.all(notes)).find((unnoted) => unnoted !== undefined) ?? done(page);
  }

  async #confirm(staffCall: number, caller: StaffCaller, asked: OutsideCall): Promise<StaffAnswer> {
    const refusal = await this.#waiting.refusalOfConfirming(staffCall, this.#o.clock.wallMs());
    if (refusal === undefined)
      return this.#passOn(await followConfirmed(staffCall, (hop) => this.#staff.confirm(hop, caller)), caller);
    if (refusal.kind !== 'rejected') return refusal;
    // Only people who may approve a plan learn why this one can't be approved.
    return (await this.#barredFrom(APPROVE, caller, asked)) ?? refusal;
  }

  /** A studio's own feature may have the name of a stock one, and other rules. */
  async #stockQuery(name: string, given: object | null, player = 0): Promise<Outcome<unknown>> {
    const call = this.#o.calls.find(name);
    if (call?.group === undefined || isOwnFeature(call.feature)) return refused('unknown-call', name);
    const args = encodeWith(call.args, call.args.parse(given, 'args'));
    return this.#send(call, call.group, encodeQuery({ player, call: name, args }));
  }

  /** By an older key, which says itself what it opens. */
  async #askedByService(key: ServiceKey, asked: OutsideCall): Promise<StaffAnswer> {
    if (asked.confirms !== undefined) return refused('not-allowed', 'only people of the studio confirm calls');
    if (asked.as !== undefined) return refused('not-allowed', 'only people of the studio see what a player sees');
    const call = this.#o.calls.find(asked.call);
    if (call === undefined) return refused('unknown-call', `this world has no call ${asked.call}`);
    if (!mayMake(key, call)) return refused('not-allowed', whyNot(key, call));
    const prepared = this.#prepared(call, asked, key.name);
    if ('kind' in prepared) return prepared;
    const { log, args } = prepared;
    if (call.mode === 'query') return this.#send(call, log, encodeQuery({ player: 0, call: call.name, args }));
    if (asked.isPreview === true) return this.#preview(call, prepared, { isOperator: false });
    const session = this.#sessionOf(key.name, asked);
    return faultIn(call, asked) ?? followRow(log, (hop) => this.#command(call, hop, { args, session }));
  }

  /** Why somebody may not do what nobody records. Programs see neither previews nor what a player sees. */
  #barred(caller: StaffCaller, asked: OutsideCall, call?: GroupCall): Promise<StaffAnswer | undefined> {
    const isForPeople = call === undefined || asked.isPreview === true;
    const role = call === undefined ? roleToLook(asked) : leastRole(call);
    return this.#refusalOf(caller, { call: asked.call, role, isForPeople });
  }

  async #refusalOf(
    { by, keyNumber }: Pick<StaffCaller, 'by' | 'keyNumber'>,
    question: { readonly call: string; readonly role: LeastRole; readonly isForPeople: boolean },
  ): Promise<StaffAnswer | undefined> {
    if (keyNumber === 0) return undefined;
    const allowed = await this.#staff.mayAsk({ by, keyNumber, ...question });
    return allowed.kind === 'done' ? undefined : this.#passOn(allowed, { by, keyNumber }, question.call);
  }

  /** Explains an answer of the log of staff calls, and counts a refusal against the caller's key. */
  #passOn(answer: StaffAnswer, { by, keyNumber }: Omit<StaffCaller, 'scope'>, call?: string): StaffAnswer {
    if (answer.kind === 'rejected' && answer.staffCall === undefined) this.#paces.countRefusal(keyNumber);
    return explained(answer, by, call);
  }

  /** Checks the caller's role for another call than the one that they have made. */
  #barredFrom(call: string, caller: StaffCaller, { key, id }: OutsideCall): Promise<StaffAnswer | undefined> {
    return this.#barred(caller, { call, args: null, key, id });
  }

  async #read(call: GroupCall, { log, args }: Prepared, given: unknown): Promise<StaffAnswer> {
    const ask = (of: number, other?: NamedQuery) =>
      this.#send({ ...call, ...other }, of, encodeQuery({ player: 0, call: other?.name ?? call.name, args }));
    const search = (of: number, body: Uint8Array) =>
      this.#send({ ...call, name: FIND_ROWS, value: findRows.value }, of, body);
    const ofAllShards =
      readShardTotals(call, { shards: this.#o.shards?.calls?.opened ?? [], ask }) ??
      readBagLists(call, { shards: this.#o.shardsWithBags?.() ?? [], ask, search }) ??
      readOwnedRows(call, given, { shards: this.#o.homes?.() ?? [], ask, search });
    return ofAllShards ?? ask(log);
  }

  /** Only the roles that may export a player's data read their address. Waiting calls also depend on the role. */
  async #shownTo(caller: StaffCaller, asked: OutsideCall, call: GroupCall, answer: StaffAnswer): Promise<StaffAnswer> {
    if (call.name === WAITING && answer.kind === 'done' && this.#staff.isThere) {
      const find = (name: string) => this.#o.calls.find(name) ?? rowCallNamed(name);
      return done(await waitingListFor(caller, answer.value, { staff: this.#staff, meter: this.#meter, find }));
    }
    if (call.name !== PROOFS_OF || answer.kind !== 'done') return answer;
    const mayRead = async () => (await this.#barredFrom(FIND_PERSONAL, caller, asked)) === undefined;
    return { ...answer, value: await withAddressHidden(answer.value, mayRead) };
  }

  /** Refuses a call that would bring an erased player back. */
  async #erased(call: GroupCall, [player]: readonly number[]): Promise<StaffAnswer | undefined> {
    const mine = this.#o.calls.find(ERASURE);
    if (rightOf(call)?.refusesErased !== true || player === undefined) return undefined;
    if (mine?.group === undefined || !this.#o.calls.hasStock(ERASURE)) return undefined;
    const found = await this.#send(mine, mine.group, encodeQuery({ player, call: ERASURE, args: new Uint8Array(0) }));
    if (found.kind !== 'done') return { kind: 'unavailable', retryAfterMs: AGAIN_MS };
    const { dueAtMs = Infinity } = (found.value ?? {}) as { readonly dueAtMs?: number };
    return dueAtMs > this.#o.clock.wallMs() + ERASED_SOON_MS
      ? undefined
      : refused('not-allowed', `player ${player} is erased, and nobody can bring the account back`);
  }

  /** Of players who are in the world by way of this gateway, or of all where gateways share a cache. */
  #whereabouts({ args }: OutsideCall): Promise<StaffAnswer> {
    const { profiles } = this.#o;
    try {
      const { players } = whereabouts.args.parse(args, 'args');
      return new Promise((settle) =>
        profiles === undefined ? settle(done([])) : profiles.of(players, (value) => settle(done(value))),
      );
    } catch (cause) {
      if (!(cause instanceof InvalidInputError)) throw cause;
      return Promise.resolve(refused('bad-arguments', cause.message));
    }
  }

  /** Nothing is shown of a player while nobody can write down who has looked. */
  async #unnoted([player]: readonly number[], { why = '' }: OutsideCall, by: string): Promise<StaffAnswer | undefined> {
    return player === undefined || (await this.#looks.note({ player, by, why }))
      ? undefined
      : { kind: 'unavailable', retryAfterMs: AGAIN_MS };
  }

  /** Refuses a number that no player ever had. Most queries would answer as for a player who has nothing. */
  async #unknown(player: number): Promise<StaffAnswer | undefined> {
    const found = await this.#stockQuery('accounts.ranges', { from: 1 });
    // During an upgrade, the log of accounts may lack this query. And staff must see players while that log is down.
    if (found.kind !== 'done' || isInRanges(player, found.value as readonly PlayerRange[])) return undefined;
    return refused(
      'bad-arguments',
      `there is no player ${player}. Find the number with \`bluemarble player who NAME\``,
    );
  }

  /** What the player would be shown. Nobody acts as a player: commands are refused. */
  async #asPlayer(
    call: GroupCall,
    asked: OutsideCall,
    { player, by }: { readonly player: number; readonly by: string },
  ): Promise<StaffAnswer> {
    if (call.mode !== 'query' || call.by !== 'player')
      return refused('not-allowed', `${call.name} is no query of players, and nobody else makes their commands`);
    const prepared = this.#prepared(call, asked, by);
    if ('kind' in prepared) return prepared;
    const unnoted = (await this.#unknown(player)) ?? (await this.#unnoted([player], asked, by));
    if (unnoted !== undefined) return unnoted;
    const body = encodeQuery({ player, call: call.name, args: prepared.args });
    const { calls: shards, queries } = this.#o.shards ?? {};
    if (shards?.concerns(call) === true) return new Promise((settle) => shards.ask({ call, body, shard: 0, settle }));
    if (queries === undefined || call.inHomes === undefined) return this.#send(call, prepared.log, body);
    return new Promise((settle) => queries.ask(this.#o.calls, { call, body, home: prepared.log, settle }));
  }

  #prepared(call: GroupCall, asked: OutsideCall, by: string): Prepared | Outcome<never> {
    const log = call.group ?? this.#o.regions.find(({ name }) => name === asked.region)?.number;
    if (log === undefined) return refused('bad-arguments', this.#regionsOf(asked));
    try {
      const spanned = withSanctionSpan(call, signed(call, asked.args, by));
      const given = withZoneOffsets(call.name, spanned, this.#o.clock.wallMs());
      const surveyed = call.isSurveyed === true ? this.#o.survey(given, call.args) : given;
      const parsed = parseArgs(call.args, surveyed, call.name, 0);
      const fault = this.#o.rows?.faultIn(call.name, parsed);
      if (fault !== undefined) return refused('bad-arguments', fault);
      return {
        log,
        args: encodeWith(call.args, parsed),
        ...countedAgainstLimits(call.name, parsed, this.#hasStacks()),
        players: this.#o.rows?.playersIn(call, parsed) ?? playersIn(parsed),
      };
    } catch (cause) {
      if (!(cause instanceof InvalidInputError)) throw cause;
      return rejected(argsRefusal(cause), cause.message);
    }
  }

  #hasStacks(): boolean {
    const call = this.#o.calls.find(HOLDINGS);
    return call !== undefined && traitsOf(call.feature).keepsStacks === true;
  }

  /** A key that names calls which its program can't make would only be noticed by the first customer. */
  #faultInKey({ name }: GroupCall, { args }: OutsideCall): Outcome<never, OutsideRefusal> | undefined {
    const { may = [], role } = name === ADD_CALLER ? (args as Partial<Pick<NewCaller, 'may' | 'role'>>) : {};
    const wrong = (role === 'program' ? may : []).find((each) => {
      const call = this.#o.calls.find(each);
      return call === undefined || !isForPrograms(withRight(call));
    });
    if (wrong === undefined) return undefined;
    return refused(
      'bad-arguments',
      this.#o.calls.find(wrong) === undefined
        ? `this world has no call ${wrong}`
        : `programs can't make the call ${wrong}`,
    );
  }

  #regionsOf({ region, call }: OutsideCall): string {
    const regions = namedRegions(this.#o).map(({ name }) => name);
    const zones = this.#o.regions.filter(isZone).map(({ name }) => name);
    const names = regions.join(', ') + (zones.length === 0 ? '' : `, or a zone: ${listed(zones)}`);
    return `${region === undefined ? `${call} is regional` : `there is no region "${region}"`}: name one of ${names}`;
  }

  async #recorded(
    call: GroupCall,
    asked: OutsideCall,
    o: Prepared & StaffCaller,
    { log, mark }: Hop,
  ): Promise<StaffAnswer> {
    const { scope: ownScope, args, isInConsole = false, ...rest } = o;
    const scope = isInConsole && asked.id?.startsWith(SHARED_ID) === true ? ALL_STAFF : ownScope;
    if (args.length > STAFF_BYTES_MAX)
      return refused('bad-arguments', `args have ${args.length} bytes, and ${STAFF_BYTES_MAX} are the most`);
    // The log checks only the recorded players for erasures, and only now.
    if (call.name.endsWith(`.${RESTORE}`) && rest.players.length > PLAYERS_MAX)
      return refused('bad-arguments', `these rows name over ${PLAYERS_MAX} players. Split the call`);
    const players = await this.#recordedPlayers(rest.players, call.name);
    if (players.kind !== 'done') return players;
    // The world's key has no limits. No rule runs for a key that may not make the call.
    const isMetered = rest.keyNumber !== 0 && needsMeter(call) && !this.#movesNoGoods(call);
    const barred = isMetered ? await this.#barred(o, asked, call) : undefined;
    if (barred !== undefined) return barred;
    const moved = isMetered ? await this.#meter.measure(call, log, args) : done({ ...rest, isUnsure: false });
    if (moved.kind !== 'done') return moved;
    const shownArgs = shownArgsOf(withoutHiddenColumns(call, asked.args));
    const mayBeOwn = rest.keyNumber !== 0 && this.#o.rows?.omitsPlayers(call, asked.args) === true;
    // Arguments that name goods are the studio's word for what an unsure call gives.
    const isUncounted = moved.value.isUnsure && rest.gold + rest.items === 0;
    const needsSecond = call.needsSecond === true || rest.players.length > PLAYERS_MAX || mayBeOwn || isUncounted;
    const wanted = {
      ...rest,
      ...largerOf(rest, moved.value),
      log,
      args,
      shownArgs,
      why: asked.why ?? '',
      call: call.name,
      role: leastRole(call),
      needsSecond,
      players: players.value,
    };
    return this.#passOn(
      await this.#staff.make({ ...wanted, key: `${scope}/${call.name}${mark}${asked.id}` }),
      rest,
      call.name,
    );
  }

  /** While nodes have different code, the call's log may still run a rule that this gateway doesn't know. */
  #movesNoGoods({ feature }: GroupCall): boolean {
    return feature.isSelfContained === true && this.#o.hasMixedCode?.() !== true;
  }

  /** The check for own players reads only the call's record. So a record that is cut keeps the staff's players. */
  async #recordedPlayers(players: readonly number[], call: string): Promise<Outcome<readonly number[]>> {
    if (players.length <= PLAYERS_MAX) return done(players);
    const found = await this.#staff.ownedAmong(players);
    if (found.kind !== 'done') return { kind: 'unavailable', retryAfterMs: AGAIN_MS };
    const owned = found.value;
    if (owned.size > PLAYERS_MAX)
      return refused('bad-arguments', `this names over ${PLAYERS_MAX} players of your staff. Split the call`);
    const others = players.filter((player) => !owned.has(player));
    return done(firstWithin([...owned, ...others], PLAYERS_MAX, 'staff-players', call));
  }

  /** Only operators see hidden columns. */
  async #preview(
    call: GroupCall,
    { log, args }: Prepared,
    { isOperator }: { readonly isOperator: boolean },
  ): Promise<Outcome<unknown>> {
    const { rows } = this.#o;
    const command = encodeCommand({ ...OF_A_SERVICE, call: call.name, args });
    const query = { ...call, name: PREVIEW, mode: 'query' as const, value: previewCall.value };
    const body = encodeQuery({ player: 0, call: PREVIEW, args: encodeWith(previewCall.args, command) });
    const outcome = await this.#send(query, log, body);
    if (outcome.kind !== 'done' || isOperator || rows === undefined) return outcome;
    return { ...outcome, value: rows.visibleIn(outcome.value as Preview) };
  }

  /** 52 bits that nobody can make equal on purpose. */
  #sessionOf(name: string, { call, id = '' }: OutsideCall): number {
    const tag = new ByteReader(
      this.#o.secrets.sign(new ByteWriter().u8(COMMAND_ID).text(name).text(call).text(id).finish()),
    );
    return OUTSIDE_SESSIONS + (tag.u32() % 2 ** 20) * 2 ** 32 + tag.u32();
  }

  /**
   * Sessions end by the day, so that a repeat names the same end. One that was first asked on another day, or at a node
   * whose clock has begun the next, has another.
   */
  async #command(
    call: GroupCall,
    { log, number }: Hop,
    { args, session }: { readonly args: Uint8Array; readonly session: number },
  ): Promise<Outcome<unknown>> {
    const endMs = (Math.floor(this.#o.clock.wallMs() / DAY_MS) + 2) * DAY_MS;
    let outcome: Outcome<unknown> = { kind: 'uncertain' };
    for (const sessionExpiresAtMs of [endMs, endMs - DAY_MS, endMs + DAY_MS]) {
      const head = { session, sessionExpiresAtMs, number, answeredBelow: 1, player: 0 };
      outcome = await this.#send(call, log, encodeCommand({ ...head, call: call.name, args }));
      if (outcome.kind !== 'rejected') return outcome;
      // The log remembers as many commands as it has room for: nothing has happened, and there is room once others end.
      if (outcome.reason.startsWith('too-many-')) return { kind: 'unavailable', retryAfterMs: FULL_RETRY_MS };
      if (outcome.reason !== 'session-mismatch') return outcome;
    }
    return outcome;
  }

  #send(call: GroupCall, log: number, body: Uint8Array): Promise<Outcome<unknown>> {
    const ofStore = {
      bound: { kind: 'copies', level: call.feature.promise === 'convergent' ? 'one' : (call.ack ?? 'quorum') },
    } as const;
    const how = isOfStore(call)
      ? ofStore
      : call.group !== undefined
        ? {}
        : call.mode === 'command'
          ? { level: call.ack }
          : { bound: { kind: 'primary' } as const };
    const asked = { call, value: call.value, body, log, ...how, staysAtLog: call.mode === 'command' };
    return new Promise((settle) => askZones(this.#o, { ...asked, settle }));
  }
}

/** A call of staff that takes `by` learns there who makes it, whatever its caller says. */
function signed({ args, role, mode }: GroupCall, given: unknown, by: string): unknown {
  if (role === undefined || mode === 'query' || typeof given !== 'object' || Array.isArray(given)) return given;
  const form = formOf(args);
  // A schema of another library doesn't say what it takes.
  return Object.hasOwn(form.kind === 'object' ? form.fields : (given ?? {}), 'by') ? { ...given, by } : given;
}
