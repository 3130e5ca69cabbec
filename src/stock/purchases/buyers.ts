// Tells `purchases` who a buyer is. Only the log of accounts knows guests and linked log-ins.
//
// `purchases()` adds this hidden feature to that log, and they talk by events.
// It also sends the first event of `purchases`, which has no row yet from which a timer could run.
import { eventSchema, personalEvent } from '../../authoring/core/event-schema.ts';
import type { FeatureState } from '../../authoring/core/feature-state.ts';
import { type ObjectOf, t } from '../../authoring/index.ts';
import { accountOf } from '../../system/account-characters.ts';
import { type Desk, isGuestAccount } from '../../system/proofs.ts';
import type { Columns } from '../../wire/columns.ts';
import type { EventShape } from '../../wire/events/events.ts';
import { boolean } from '../../wire/schema.ts';
import { type EventContext, type Feature, taker } from '../../world/core/feature.ts';
import { isIdle, vouched } from '../../world/core/idle-promise.ts';
import { ofTables } from '../../world/tables/of-tables.ts';
import { SingleRow } from '../../world/tables/single-row.ts';
import { UndoLog } from '../../world/tables/undo-log.ts';

const BUYERS = '$buyers';
const PURCHASES = 'purchases';

const account = t.text(1, 255).optional;
/** With `account`, it asks whose log-in that is. Without, it asks for the player's own ID at `logIn`. */
const question = { order: t.int, player: t.player, logIn: t.text(1, 255).kept.optional, account };
/** `buyer` is `null` for a guest, and for an ID that belongs to another player. `owner` is the player's account. */
const answer = {
  order: t.int,
  player: t.player,
  owner: t.int,
  buyer: t.player.optional,
  account: account.writtenBy('player'),
};

export type BuyerAnswer = ObjectOf<typeof answer>;
export const buyerAsked: EventShape<ObjectOf<typeof question>> = shapeOf(`${BUYERS}.asked`, question);
export const buyerFound: EventShape<BuyerAnswer> = shapeOf(`${PURCHASES}.$buyer`, answer);
export const shopOpened: EventShape<object> = shapeOf(`${PURCHASES}.$opened`, {});

class Buyers {
  readonly undoLog: UndoLog = new UndoLog();
  readonly opening = new SingleRow(
    { name: `${BUYERS}.opening`, columns: { isSent: boolean() }, first: { isSent: false } },
    this.undoLog,
  );
  readonly singles = [this.opening];
  readonly tables = [];
  readonly proofs: Pick<Desk, 'accounts' | 'identities'>;

  constructor(proofs: unknown) {
    this.proofs = (proofs as FeatureState).reading as unknown as Desk;
  }
}

export const buyers: Feature<Buyers> = vouched<Feature<Buyers>>({
  ...ofTables((needed) => new Buyers(needed.get('proofs'))),
  name: BUYERS,
  promise: 'linearizable',
  version: 1,
  needs: ['proofs'],
  commands: {},
  queries: {},
  events: [
    taker(buyerAsked, (state: Buyers, asked, context) => {
      // If the outbox is full, the order's timer asks again.
      context.emit(buyerFound, answerTo(state, asked, context), { to: context.origin, keep: 'always' });
    }),
  ],
  due: ({ opening }) => (opening.get().isSent ? undefined : 0),
  // oxlint-disable-next-line eslint/max-params -- logs hand the context to those that name it
  advance({ opening }, _nowMs, _tell, _here, context) {
    if (context === undefined || opening.get().isSent) return;
    const to = context.here.homeOf(PURCHASES);
    // Without this event, the first order opens the shop.
    if (to !== undefined) context.emit(shopOpened, {}, { to, keep: 'always' });
    opening.update({ isSent: true });
  },
  [isIdle]: () => true,
});

function answerTo({ proofs }: Buyers, asked: ObjectOf<typeof question>, { here }: EventContext): BuyerAnswer {
  const { order, player, logIn, account: subject } = asked;
  const own = accountOf({ here }, player);
  if (logIn !== null && subject !== null) {
    const owner = proofs.identities.get({ issuer: logIn, subject })?.player ?? null;
    // A restore may have taken the account back, too. Its player then has a new number.
    const buyer = owner === own ? player : proofs.accounts.of(own) === undefined ? owner : null;
    return { order, player, owner: own, buyer, account: null };
  }
  const linked = proofs.identities.by('player', own).find(({ issuer }) => issuer === logIn)?.subject ?? null;
  const mayBuy = logIn === null ? !isGuestAccount(proofs, own) : linked !== null;
  return { order, player, owner: own, buyer: mayBuy ? player : null, account: linked };
}

function shapeOf<C extends Columns>(name: string, columns: C): EventShape<ObjectOf<C>> {
  return { name, args: eventSchema(columns), personal: personalEvent(columns) } as EventShape<ObjectOf<C>>;
}
