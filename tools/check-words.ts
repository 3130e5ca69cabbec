// Finds words that the sources use in a retired meaning. ARCHITECTURE.md lists today's words.
//
// `test/tools/check-words.test.ts` runs it on `src`. A search can't tell meanings apart, so most rules cover only the
// folders that have no use for the remaining meaning.

interface RetiredWord {
  readonly word: RegExp;
  readonly files: RegExp;
  /** Matches stored and released names, and other uses that may stay. */
  readonly allowed?: RegExp;
  readonly instead: string;
}

const RETIRED: readonly RetiredWord[] = [
  {
    word: /\b(world's map|world with(out)? a map|WorldMap|setting\.map)\b/,
    files: /^src\//,
    instead: 'topology',
  },
  {
    word: /\b([Aa]|[Tt]he|its|no|new|old|older|later|latest) map\b/,
    files:
      /^src\/(services\/(changes|groups|history|links|placement|store|topology)|host\/(growth|joining|machines|repair)|wire\/(peers|topology))\/(?!zone-|maps-)/,
    allowed: /map\.json/g,
    instead: 'topology',
  },
  {
    word: /wish/i,
    files: /^src\/(?!stock\/(roster|registrar))/,
    allowed: /'wish(ed|-progress)?'|\bwish: (?![A-Z])|readonly wish:|\.wish\b|pending wishes/g,
    instead: 'options, change or request',
  },
  {
    word: /\bdoors|Doors/,
    files: /^src\/(adapters\/node|chaos|cli|dev|host|runtime|sim\/machine|services(?!\/space))\//,
    instead: 'ports',
  },
  {
    word: /slot/i,
    files: /^src\/\w+\/zones\//,
    allowed: /\bslots?: [a-z]|`slots`|' no slot'|tables\/slots\.ts/g,
    instead: 'partition',
  },
  {
    word: /catalogue/i,
    files: /^src\/(base\/|protocols\/|runtime\/|world\/feature-versions)/,
    instead: 'registry',
  },
  { word: /export (interface|class|type) Parts?\b/, files: /^src\/world\//, instead: 'RunningFeature' },
];

/** Returns a sentence for each line that uses a retired word. `path` is relative to the repository. */
export function checkWords(path: string, text: string): readonly string[] {
  return RETIRED.filter(({ files, word }) => files.test(path) && word.test(text)).flatMap(
    ({ word, allowed, instead }) =>
      text.split('\n').flatMap((line, at) => {
        const found = word.exec(allowed === undefined ? line : line.replace(allowed, ''));
        return found === null ? [] : `${path}:${at + 1} says "${found[0]}": write ${instead}`;
      }),
  );
}
