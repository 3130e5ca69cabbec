// Checks a gift's kinds against the world's catalogue, before a second person is asked to confirm it.
//
// `send-gift.ts` calls it. The world checks again when the gift opens, and when a player takes it.
import { catalogueGifts } from '../../../system/gifts.ts';
import { sortByCatalogue } from '../../../system/new-goods.ts';
import { NO_STACKS, type Stacks } from '../../../wire/economy/goods.ts';
import { CatalogueIndex } from '../../../wire/economy/item-catalogue.ts';
import type { StaffAnswer } from '../../../wire/staff/outside-call.ts';
import type { Preview } from '../../../wire/calls/preview.ts';
import { catalogueOf } from '../../../world/core/world-setup.ts';
import { isCodeKept, keptFeatures } from '../../core/kept-code.ts';
import { plainText } from '../../core/lines.ts';
import type { World } from '../../core/world-folder.ts';

const NO_CATALOGUE = 'Nothing was sent, because only a world with a catalogue has stacks. Use --gold or --items.';

interface Kinds {
  readonly items: readonly string[];
  readonly stacks?: Stacks;
}

/** Returns a sentence for the operator if the world's folder shows that it can't give these kinds. */
export function kindFault({ items, stacks = NO_STACKS }: Kinds, { folder, own, stock }: World): string | undefined {
  if (stock === undefined) return undefined;
  if (stock['gifts'] !== catalogueGifts().version) {
    if (stacks.length === 0) return undefined;
    return NO_CATALOGUE;
  }
  if (own === undefined || !isCodeKept(folder, own.digest)) return undefined;
  const catalogue = catalogueOf(keptFeatures(folder, own.digest));
  if (catalogue === undefined) return undefined;
  const index = new CatalogueIndex(catalogue);
  const kind = (name: string) => (index.isStack(name) ? 'stack' : index.isItem(name) ? 'item' : undefined);
  const sorted = sortByCatalogue({ kind }, { gold: 0, items, stacks });
  return 'reason' in sorted ? wrongKinds(sorted.detail) : undefined;
}

/** Returns the same sentences for a preview of `gifts.open`. A person with a staff key has no folder to look into. */
export function kindFaultIn(preview: StaffAnswer<Preview>, { stacks = NO_STACKS }: Kinds): string | undefined {
  const outcome = preview.kind === 'done' ? preview.value.outcome : preview;
  if (outcome.kind !== 'rejected') return undefined;
  if (outcome.reason === 'unknown-kind') return wrongKinds(outcome.detail);
  if (outcome.reason !== 'bad-arguments' || stacks.length === 0) return undefined;
  return `${wrongKinds(outcome.detail)} Note that only a world with a catalogue has stacks.`;
}

function wrongKinds(detail = 'the gift has too many stacks'): string {
  return `Nothing was sent, because ${plainText(detail)}. Check --items and --stacks.`;
}
