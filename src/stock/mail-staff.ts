// Lets staff send letters from the studio, with newly created gold and items.
//
// Guarantee: linearizable, in the log of `mail`. These are ordinary letters, so every released client can show and take
// them. Players can't write to themselves, so a letter with the same sender and recipient is from the studio. Its goods
// belong to the player from the start. Unclaimed goods unlock after 30 days, so nothing is lost.
import { actingFeature, call, feature, reject, type StockFeature, t } from '../authoring/index.ts';
import { type CarriedGoods, catalogueGoods, PLAIN_GOODS, type PlainFeature } from '../system/carried-goods.ts';
import { mintGoods } from '../system/new-goods.ts';
import { GOLD_MAX, TRADE_ITEMS_MAX } from '../wire/calls/calls.ts';
import { describedVersion } from '../world/core/feature-versions.ts';
import type { Catalogue } from '../wire/economy/item-catalogue.ts';
import { isRevised } from '../world/core/revision.ts';
import { KIND_MAX } from '../world/ledger/ledger.ts';
import { LETTER_MS, LETTERS_MAX, mailParts, TEXT_MAX, withKinds } from './mail.ts';

type Calls = ReturnType<typeof callsOf>;

function callsOf(goods: CarriedGoods) {
  return feature('linearizable', mailParts(goods)).commandsBy('operator', {
    /** `items` lists the kinds of the items to create. */
    'mail.post': call(
      {
        takes: {
          player: t.player,
          text: t.visibleText(TEXT_MAX),
          gold: t.int(0, GOLD_MAX).default(0),
          items: t.list(t.text(1, KIND_MAX), TRADE_ITEMS_MAX).default([]),
          ...goods.stacks,
        },
        returns: { letter: t.int },
        refuses: ['not-open', 'letterbox-full', 'too-much-gold', 'too-many-items', ...goods.mintRefusals],
        spends: ({ player }) => ({ player }),
      },
      ({ holdings, letters, now, tell, here }, { player, text, ...wanted }) => {
        const waiting = isRevised(here, 'sender-shares')
          ? letters.by('from', player).filter(({ to }) => to === player).length
          : letters.countBy('to', player);
        if (waiting >= LETTERS_MAX) return reject('letterbox-full');
        const made = mintGoods(goods, holdings, player, wanted);
        if ('reason' in made) return made;
        holdings.hold(player, made);
        const sent = letters.insert({ from: player, to: player, text, ...made, endsAtMs: now + LETTER_MS });
        tell(player, 'received', withKinds(holdings, sent));
        return sent;
      },
    ),
  });
}

export const mailStaff = mailStaffOf(PLAIN_GOODS) as unknown as PlainFeature<Calls>;

/** Returns the version for worlds with a catalogue. Its letters also carry stacks. */
export function catalogueMailStaff(catalogue?: Catalogue): StockFeature<Calls> {
  return {
    ...mailStaffOf(catalogueGoods(catalogue)),
    version: describedVersion('with a catalogue'),
    migrate: { [mailStaff.version]: (state) => state },
  };
}

function mailStaffOf(goods: CarriedGoods): StockFeature<Calls> {
  return {
    ...actingFeature('mail-staff', 'mail', callsOf(goods)),
    stockTraits: {
      staffRights: [{ role: 'support', does: 'give or take gold and items, up to a daily limit', calls: 'mail.post' }],
    },
  };
}
