// One player's page: who they are, the usual actions, and tabs for everything else.
import type { JSX } from 'preact';
import { type AccountCharacters, CHARACTERS } from '../../wire/accounts/character-calls.ts';
import { presenceText } from '../../wire/staff/presence-text.ts';
import type { ShownPlayer, ShownSection } from '../../wire/staff/support-questions.ts';
import { addressOf } from '../kit/address.ts';
import { Badge, Card, Heading, Note, Tabs } from '../kit/parts.tsx';
import { lookUp, nameOfFound } from '../kit/players.tsx';
import { hasStockPurchases, may } from '../kit/server.ts';
import { Trouble } from '../kit/trouble.ts';
import { Loaded, useAnswer } from '../kit/use-answer.tsx';
import { Value } from '../kit/values.tsx';
import { capitalized } from '../kit/words.ts';
import { CallCards, callsAboutPlayers } from '../tools/call-cards.tsx';
import { Characters, LogIns, NameButtons, type Proofs } from './account.tsx';
import { type Case, CaseList } from './case-list.tsx';
import { GiveButton, Goods, type Held } from './goods.tsx';
import { PlayerHistory } from './history.tsx';
import { Orders } from './orders.tsx';
import { PlayerRows } from './rows.tsx';
import { type Imposed, SanctionBadges, SanctionButtons, Sanctions, type Who } from './sanctions.tsx';

interface TabProps {
  readonly who: Who;
  readonly shown: ShownPlayer;
}

interface Tab {
  readonly path: string;
  readonly title: string;
  isOffered(): boolean;
  View(props: TabProps): JSX.Element;
}

/** The answers of the sections that have a card of their own, by their feature. */
interface Sections {
  readonly holdings: Held;
  readonly moderation: readonly Imposed[];
  readonly proofs: Proofs;
  readonly cases: readonly Case[];
  readonly [CHARACTERS]: AccountCharacters;
}
const WITH_CARDS: readonly string[] = [
  'holdings',
  'moderation',
  'proofs',
  'cases',
  CHARACTERS,
] satisfies (keyof Sections)[];

const TABS: readonly Tab[] = [
  { path: '', title: 'Overview', isOffered: () => true, View: Overview },
  { path: 'history', title: 'History', isOffered: () => may('$history'), View: PlayerHistory },
  { path: 'orders', title: 'Orders', isOffered: hasStockPurchases, View: Orders },
  { path: 'rows', title: 'Rows', isOffered: () => may('$personal'), View: PlayerRows },
  {
    path: 'tools',
    title: 'Tools',
    isOffered: () => callsAboutPlayers().length > 0,
    View: ({ who }) => <CallCards calls={callsAboutPlayers()} about={who} />,
  },
];

export function PlayerPage({ player, tab }: { readonly player: number; readonly tab: string }): JSX.Element {
  const reading = useAnswer(async () => {
    const { shown } = await lookUp(`#${player}`);
    if (shown?.player !== player) throw new Trouble(`No player has the number ${player}.`);
    return shown;
  }, [player]);
  return (
    <>
      {reading.value === undefined && <Heading title={`Player ${player}`} />}
      <Loaded from={reading}>{(shown) => <PlayerView shown={shown} tab={tab} />}</Loaded>
    </>
  );
}

function PlayerView({ shown, tab }: { readonly shown: ShownPlayer; readonly tab: string }): JSX.Element {
  const { player } = shown;
  const who = { player, name: nameOfFound(shown) };
  const tabs = TABS.filter(({ isOffered }) => isOffered());
  const current = tabs.find(({ path }) => path === tab) ?? tabs[0];
  return (
    <>
      <Heading
        title={who.name}
        actions={
          <>
            <GiveButton who={who} />
            <SanctionButtons who={who} />
          </>
        }
      >
        <div class="row">
          <span>Player #{player}</span>
          <Badge tone={shown.region === undefined ? 'plain' : 'good'}>
            {shown.isRemoved ? 'removed guest' : presenceText(shown)}
          </Badge>
          <SanctionBadges list={valueOf(shown, 'moderation') ?? []} />
        </div>
      </Heading>
      <Tabs
        label="About this player"
        tabs={tabs.map((each) => ({
          title: each.title,
          href: addressOf(each.path === '' ? ['players', player] : ['players', player, each.path]),
          isCurrent: each === current,
        }))}
      />
      {shown.sections.map(
        ({ title, trouble }) =>
          trouble !== undefined && (
            <Note tone="warn">{`The player's ${title === 'bans' ? 'sanctions' : title} can't be read now: ${trouble}.`}</Note>
          ),
      )}
      {current !== undefined && <current.View who={who} shown={shown} />}
    </>
  );
}

function Overview({ who, shown }: TabProps): JSX.Element {
  const [held, sanctions, proofs] = [
    valueOf(shown, 'holdings'),
    valueOf(shown, 'moderation'),
    valueOf(shown, 'proofs'),
  ];
  const [cases = [], account] = [valueOf(shown, 'cases'), valueOf(shown, CHARACTERS)];
  const owner =
    account === undefined || account.account === who.player
      ? who
      : { player: account.account, name: `the account of ${who.name}` };
  const others = shown.sections.filter(({ of, words }) => !WITH_CARDS.includes(of) && words !== '');
  return (
    <div class="overview">
      <div class="stack">
        {held === undefined ? (
          <Card title="Goods">
            <p class="soft">Nothing to show.</p>
          </Card>
        ) : (
          <Goods who={who} held={held} />
        )}
        {others.map((section) => (
          <OtherSection key={section.title} section={section} />
        ))}
      </div>
      <div class="stack">
        {sanctions !== undefined && <Sanctions who={who} list={sanctions} />}
        {cases.length > 0 && (
          <Card title="Reports">
            <CaseList cases={cases} />
          </Card>
        )}
        {proofs !== undefined && <LogIns who={owner} proofs={proofs} />}
        {account !== undefined && account.characters.length > 1 && <Characters {...account} />}
        <Card title="Name in the game" actions={<NameButtons who={who} hasName={shown.name !== undefined} />}>
          {shown.name === undefined ? (
            <p class="soft">None yet.</p>
          ) : (
            <p>
              <bdi>{shown.name}</bdi>
            </p>
          )}
        </Card>
      </div>
    </div>
  );
}

function OtherSection({ section: { title, words, value } }: { readonly section: ShownSection }): JSX.Element {
  return (
    <Card title={capitalized(title)}>
      <details>
        <summary>{capitalized(words)}</summary>
        <Value value={value} name={title} />
      </details>
    </Card>
  );
}

/** A section has the answer of its feature's query. */
function valueOf<Of extends keyof Sections>({ sections }: ShownPlayer, of: Of): Sections[Of] | undefined {
  return (sections.find((section) => section.of === of)?.value ?? undefined) as Sections[Of] | undefined;
}
