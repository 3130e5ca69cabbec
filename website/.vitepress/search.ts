// Lets the search answer questions in plain words. The build and the browser must use the same options.
import { stemmer } from 'stemmer';

const STOP_WORDS = new Set(
  [
    'a an the this that some any another one something anything somebody someone i me my we our you your it its s they them their',
    'about and as at by for from if in into of on or so there to with without how what when where which why',
    'am are be is can could did do does has have should will would get make need use want way',
  ].flatMap((line) => line.split(' ')),
);

/** The search takes the words of each line for one word. The manual uses the first, and studios also the others. */
const SYNONYMS = new Map(
  [
    'player user',
    'node machine server',
    'creature monster mob npc enemy',
    'overloaded slow lag laggy',
    'erase erasure gdpr',
    'timer cron schedule',
    'guild clan',
    'bag inventory',
    'ban kick',
    'staff admin gm',
  ].flatMap((line) => {
    const stems = line.split(' ').map((word) => stemmer(word));
    return stems.map((stem) => [stem, stems[0]] as const);
  }),
);

/** A guide answers most questions. Few readers look for an old release or for the inside of a protocol. */
const WEIGHTS: readonly (readonly [RegExp, number])[] = [
  [/\/docs\/(?:upgrade|internals|results)\/|\/[A-Z]+\.html/, 0.3],
  [/\/docs\/reference\/|\/clients\/vectors\//, 0.5],
];

export const miniSearch = {
  options: {
    // The text is HTML without tags, so it still has entities such as &quot;.
    tokenize: (text: string): string[] => text.replace(/&#?\w+;/g, ' ').match(/[\p{L}\p{N}]+/gu) ?? [],
    processTerm(word: string): string | undefined {
      const lower = word.toLowerCase();
      const stem = stemmer(lower);
      return STOP_WORDS.has(lower) ? undefined : (SYNONYMS.get(stem) ?? stem);
    },
  },
  searchOptions: {
    // The reader may still be typing the last word.
    prefix: (_: string, at: number, terms: readonly string[]): boolean => at === terms.length - 1,
    // One changed letter turns a short word into another, such as "make" into "take".
    fuzzy: (term: string): number | false => term.length > 6 && 1,
    // A word in a short heading already scores high, so headings need less weight than VitePress gives them.
    boost: { title: 1.5, text: 2, titles: 1 },
    // By default, a long section scores well just for mentioning each word once.
    bm25: { k: 2, b: 0.7, d: 0 },
    boostDocument: (address: string): number => WEIGHTS.find(([pages]) => pages.test(address))?.[1] ?? 1,
  },
};
