// Checks a gift's kinds against the world's catalogue, before a second person is asked to confirm it.
//
// `send-gift.ts` calls it. The world checks again when the gift opens, and when a player takes it.
import { catalogueGifts } from '../../../system/gifts.ts';
import { sortByCatalogue } from '../../../system/new-goods.ts';
import { NO_STACKS, type Stacks } from '../../../wire/goods.ts';
import { CatalogueIndex } from '../../../wire/item-catalogue.ts';
import { catalogueOf } from '../../../world/world-setup.ts';
import { isCodeKept, keptFeatures } from '../../code/kept-code.ts';
import { plainText } from '../../lines.ts';
import type { World } from '../../world-folder.ts';

interface Kinds {
  readonly items: readonly string[];
  readonly stacks?: Stacks;
}

/** Returns a sentence for the operator if the world can't give these kinds. */
export function kindFault({ items, stacks = NO_STACKS }: Kinds, { folder, own, stock }: World): string | undefined {
  if (stock?.['gifts'] !== catalogueGifts().version) {
    if (stacks.length === 0) return undefined;
    return 'Nothing was sent, because only a world with a catalogue has stacks. Use --gold or --items.';
  }
  if (own === undefined || !isCodeKept(folder, own.digest)) return undefined;
  const catalogue = catalogueOf(keptFeatures(folder, own.digest));
  if (catalogue === undefined) return undefined;
  const index = new CatalogueIndex(catalogue);
  const kind = (name: string) => (index.isStack(name) ? 'stack' : index.isItem(name) ? 'item' : undefined);
  const sorted = sortByCatalogue({ kind }, { gold: 0, items, stacks });
  if (!('reason' in sorted)) return undefined;
  return `Nothing was sent, because ${plainText(sorted.detail ?? 'the gift has too many stacks')}. Check --items and --stacks.`;
}
