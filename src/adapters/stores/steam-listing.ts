// Checks what a product says about Steam, and picks a buyer's price and language.
//
// `steam.ts` calls it. Steam counts every currency in hundredths, even the yen, and takes some only in larger steps.
// Source: Steamworks documentation, "Supported Currencies" and "Languages Supported on Steam".
import { InvalidInputError } from '../../base/errors.ts';
import { decimalsOf } from '../../wire/economy/currencies.ts';

export const STEAM_DIGITS = 2;
const ITEM_MAX: number = 2 ** 32 - 1;
const NAME_MAX = 128;
/** The smallest step of each currency, in hundredths. */
const STEPS: ReadonlyMap<string, number> = new Map([
  ...stepOf(1, 'AED AUD BRL CAD CHF CNY EUR GBP HKD ILS KWD MXN MYR NOK NZD PEN PHP PLN QAR RUB SAR SGD THB USD ZAR'),
  ...stepOf(100, 'CLP COP IDR INR JPY KZT TWD UAH UYU'),
  ['CRC', 500],
  ['KRW', 1_000],
  ['VND', 50_000],
]);

/** What a product says under the name of a `steamStore`. */
export interface SteamListing {
  /** Your own number for the product. Keep it for ever. */
  readonly item: number;
  /** Counts each currency's smallest unit: 499 is 4.99 dollars, or 499 yen. Other wallets pay the first price. */
  readonly prices: Readonly<Record<string, number>>;
  /** Steam's dialog shows this text, or the one for the player's language. The default is the product's name. */
  readonly name?: string | Readonly<Record<string, string>>;
}

export function checkListing(listing: SteamListing): void {
  const { item, prices = {}, name = {} } = Object(listing) as Partial<SteamListing>;
  if (item === undefined || !Number.isInteger(item) || item < 0 || item > ITEM_MAX || Object.keys(prices).length === 0)
    throw new InvalidInputError('Steam needs a number and a price: write { item: 101, prices: { USD: 499 } }');
  for (const [currency, price] of Object.entries(prices)) {
    const step = STEPS.get(currency);
    if (step === undefined) throw new InvalidInputError(`Steam takes no ${currency}: write a code such as USD`);
    const ownStep = (step * 10 ** decimalsOf(currency)) / 10 ** STEAM_DIGITS;
    if (!Number.isSafeInteger(price) || price < 1 || price % Math.max(1, ownStep) !== 0)
      throw new InvalidInputError(
        `Steam can't charge ${price} in ${currency}: count its smallest unit, in steps of ${Math.max(1, ownStep)}`,
      );
  }
  const names = typeof name === 'string' ? [name] : Object.values(name);
  if (!names.every((each) => typeof each === 'string' && each !== '' && each.length <= NAME_MAX))
    throw new InvalidInputError(`a name at Steam needs 1 to ${NAME_MAX} characters`);
}

/** Steam converts the first price for a wallet whose currency has none. */
export function priceFor({ prices }: SteamListing, wallet: string): { currency: string; hundredths: number } {
  const [first = 'USD'] = Object.keys(prices);
  const currency = Object.hasOwn(prices, wallet) ? wallet : first;
  return { currency, hundredths: ((prices[currency] ?? 0) * 10 ** STEAM_DIGITS) / 10 ** decimalsOf(currency) };
}

/** Steam refuses languages that it doesn't know, so only those of the listing are used. */
export function nameFor(
  { name }: SteamListing,
  product: string,
  wanted: string | null,
): { language: string; text: string } {
  const names = typeof name === 'object' ? name : { en: name ?? product };
  const choices = [wanted ?? 'en', wanted?.split('-')[0] ?? 'en', 'en', ...Object.keys(names)];
  const language = choices.find((each) => Object.hasOwn(names, each)) ?? 'en';
  return { language, text: names[language] ?? product };
}

function stepOf(step: number, currencies: string): readonly (readonly [string, number])[] {
  return currencies.split(' ').map((currency) => [currency, step]);
}
