// The page that shows a living world: joins the stream, the stage, the panels and the page's own player.
//
// The supervisor serves it (`adapters/node/http/page-server.ts`). A page of another build than the world's loads itself anew.
import { render } from 'preact';
import type { Topology } from 'topojson-specification';
import type { Outcome } from '../base/errors.ts';
import type { SupportAnswer, SupportQuestion } from '../wire/staff/support-questions.ts';
import { offersStock, type PlayerFound, type WorldFacts } from '../wire/page/watch.ts';
import { Changes } from './changes.ts';
import { centresOf, type Drill, type DrillProps } from './drills.tsx';
import type { FeaturesProps } from './features.tsx';
import { nearestGateways } from './gateway-choice.ts';
import type { GrowthProps } from './health.tsx';
import { followTheme, switchTheme } from './look.ts';
import type { MapNotesProps } from './maps/map-notes.tsx';
import { MapStage } from './maps/map-stage.ts';
import { Operator, type Order, SLOW, VANISH } from './operator.ts';
import { Page, type Tab } from './page.tsx';
import type { PlayProps } from './play.tsx';
import { Player } from './player.ts';
import { Replay } from './replay.tsx';
import { Stage } from './stage.ts';
import { Story } from './story.ts';
import { Names, Stream } from './stream.ts';
import { countsIn, Tables } from './tables.ts';
import { nearestTown } from './town-names.ts';
import { WorldModel } from './world-model.ts';
import { realmMarks } from './realm-marks.ts';
import { RealmStage } from './realm-stage.tsx';

const ANSWER_MS = 12_000;
const PROGRESS_EVERY_MS = 1_000;
const RELOADED = 'reloaded for';
const UNITS = 1e7;

/** Of a test player's password. */
const TESTER_BYTES = 16;
const SPAN_MS = 600_000;
/** So near to the end of the line one means now. */
const NOW_MS = 2_000;

const model = new WorldModel();
const lately = new Story('the last minutes');
let replay: Replay | undefined;
/** The world as it is, or as it was at the moment that is shown. */
let shown = model;
const operator = new Operator(() => {
  choose(drill);
  say('This key is wrong, or has ended. `npx bluemarble world dashboard` prints an address with the right one.');
});
const build = document.querySelector<HTMLMetaElement>('meta[name=build]')?.content ?? '';
const panels = document.querySelector('#panels');
/** As `bluemarble replay` prints it: there is a story, and no world. */
const isStoryAlone = location.search === '?story';
/** The regions that the globe was made for. */
let globeOf = '';
let land: Promise<Topology> | undefined;
let tab: Tab = 'Health';
let drill: Drill | undefined;
let answer = '';
let chosen = 0;
/** The realm whose maps are shown. Without one, a world with realms shows their globe. */
let realm: string | undefined;
let isShowing = false;
/** The nodes that the world had when this page was loaded. */
let firstNodes: WorldFacts['nodes'] | undefined;

const names = new Names((who) => stream.ask({ who }));
const tables = new Tables({
  ask: (question) => operator.ask(question),
  changed: () => show(),
  isSeen: () => !document.hidden,
});
const changes = new Changes({
  ask: (question) => operator.ask(question),
  pause: () => new Promise((resolve) => setTimeout(resolve, PROGRESS_EVERY_MS)),
  changed: show,
});
const stage = new Stage(model, {
  cut: (nodes) => part(nodes),
  follows: (player) => stream.lookAt(player),
  pressed(player) {
    chosen = player;
    tab = 'Play';
    show();
  },
  nameOf,
});
const maps = new MapStage({
  requestScene: (request) => stream.lookAtMap(request),
  changed: show,
  nameOf,
  own: () => player.onMap,
});
const realmStage = new RealmStage(chooseRealm);
const player: Player = new Player({
  gatewaysNear: (place) => nearestGateways(place, model.look?.view.nodes ?? [], firstNodes ?? []),
  calls: () => model.facts?.calls ?? [],
  hasStock,
  hasMaps,
  changed() {
    stage.eyes = player.isIn ? player : undefined;
    stage.refresh();
    show();
  },
});
const stream: Stream = new Stream(`${location.origin.replace('http', 'ws')}/v1/watch`, {
  notify(frame) {
    const before = model.facts;
    if (frame.kind === 'found') return went(frame);
    if (frame.kind === 'realm') return maps.model.isFollowing ? follow(frame.player, frame.realm) : undefined;
    if (frame.kind === 'maps' || frame.kind === 'scene') return maps.heard(frame);
    model.heard(frame, Date.now());
    if (frame.kind === 'named') names.heard(frame.names);
    lately.notify(frame, Date.now());
    if (frame.kind === 'world') return void opened(frame, before);
    if (replay !== undefined) return;
    if (frame.kind === 'deeds') return stage.notify(frame);
    stage.refresh();
    show();
  },
  crowd(crowd) {
    model.crowd.take(crowd);
    lately.crowd(crowd, Date.now());
    lately.mark(() => model.crowd.whole, Date.now());
  },
  near: (bytes) => stage.near(bytes),
});

function hasStock(feature: string): boolean {
  return offersStock(model.facts?.features ?? [], feature);
}

function hasMaps(): boolean {
  return model.facts?.hasMaps === true;
}

/** Whoever has no name, or is not known yet, is called by his number. */
function nameOf(player: number): string {
  const isOther = replay !== undefined && replay.story !== lately;
  if (!isOther) names.want(player);
  return shown.nameOf(player) ?? (isOther ? undefined : model.nameOf(player)) ?? `player ${player}`;
}

async function opened(facts: WorldFacts, before: WorldFacts | undefined): Promise<void> {
  if (facts.build !== build && sessionStorage.getItem(RELOADED) !== facts.build) {
    player.store();
    sessionStorage.setItem(RELOADED, facts.build);
    return location.reload();
  }
  if (facts.world !== before?.world) {
    maps.forget();
    firstNodes = facts.nodes;
  }
  const own = facts.features.filter(({ isOwn }) => isOwn).map(({ name }) => name);
  tables.expect(own);
  // A studio sees its features first. The globe loads slowly, so a later switch would hide what the user has opened.
  if (before === undefined && tab === 'Health' && operator.mayOrder && own.length > 0) tab = 'Features';
  if (replay === undefined) await openStage(facts);
  if (before === undefined) {
    await player.comeBack();
  } else if (JSON.stringify(before.calls) !== JSON.stringify(facts.calls) || before.hasMaps !== facts.hasMaps) {
    await player.learnCalls();
  }
  show();
}

/** Shows the maps if the world has some, and otherwise the globe. A world with realms has both. */
async function openStage(facts: WorldFacts, isPast: boolean = false): Promise<void> {
  stage.isHidden = facts.hasMaps === true;
  if (facts.realms?.includes(realm ?? '') !== true) realm = undefined;
  realmStage.isHidden = !showsRealms(facts);
  maps.isHidden = facts.hasMaps !== true || isPast || showsRealms(facts);
  if (facts.hasMaps !== true || showsRealms(facts)) await openGlobe(facts);
}

function showsRealms(facts: WorldFacts): boolean {
  return facts.realms !== undefined && realm === undefined;
}

function chooseRealm(next: string | undefined): void {
  if (next === realm) return;
  realm = next;
  if (next !== undefined) stream.lookAtRealm(next);
  maps.forget();
  if (shown.facts !== undefined) void openStage(shown.facts, replay !== undefined);
}

/** The world names the right realm if the player stands in another. */
function follow(whom: number, where = realm ?? model.facts?.realms?.[0]): void {
  chooseRealm(where);
  maps.follow(whom);
}

/** Anew where there are other regions, as in a story of another world. */
async function openGlobe(facts: WorldFacts): Promise<void> {
  const regions = JSON.stringify([facts.regions, facts.hasMaps]);
  if (regions === globeOf) return;
  globeOf = regions;
  land ??= fetch(`land.json?${build}`).then((answer) => answer.json() as Promise<Topology>);
  try {
    (facts.realms === undefined ? stage : realmStage).open(await land, facts);
  } catch (cause) {
    say(`There is no globe: ${cause instanceof Error ? cause.message : String(cause)}`);
  }
}

/** The last minutes, or a file's. */
function goTo(atMs: number, story: Story = replay?.story ?? lately): void {
  if (story === lately && atMs >= Date.now() - NOW_MS) return goNow();
  if (replay?.story === story) return replay.seek(atMs);
  choose(undefined);
  replay?.end();
  replay = new Replay(story, atMs, {
    shows(then, deeds, atThen) {
      shown = then;
      if (then.facts !== undefined) void openStage(then.facts, true);
      stage.show(then, atThen);
      for (const each of deeds) stage.notify(each);
      show();
    },
  });
}

function goNow(): void {
  replay?.end();
  replay = undefined;
  shown = model;
  if (model.facts !== undefined) void openStage(model.facts);
  stage.show(model, undefined);
  show();
}

async function openStory(file: Pick<Blob, 'text'>): Promise<void> {
  try {
    const story = Story.read(await file.text());
    goTo(story.fromMs, story);
  } catch (cause) {
    unreadable(cause);
  }
}

/** A file may be anybody's. */
function unreadable(cause: unknown): void {
  say(`The story can't be opened: ${cause instanceof Error ? cause.message : String(cause)}.`);
}

function saveStory(): void {
  const link = document.createElement('a');
  link.href = URL.createObjectURL(new Blob([(replay?.story ?? lately).text], { type: 'application/jsonl' }));
  link.download = `${model.facts?.world ?? 'world'}.jsonl`;
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), ANSWER_MS);
}

function part(nodes: readonly string[]): void {
  if (drill === undefined) return;
  const fault = drill === 'cut' ? VANISH : SLOW;
  choose(undefined);
  if (nodes.length === 0) return say('That line parts nobody: draw it between two data centres.');
  void order({ kind: 'partition', sides: `${nodes.join(',')} / rest`, fault });
}

async function order(asked: Order): Promise<void> {
  say(await operator.order(asked));
}

/** Links, and whoever does not run. */
async function mend(): Promise<void> {
  const nodes = model.look?.view.nodes ?? [];
  const named = (...conditions: readonly string[]): readonly string[] =>
    nodes.filter(({ condition }) => conditions.includes(condition)).map(({ name }) => name);
  const [stopped, down] = [named('paused'), named('down', 'failed')];
  const orders: Order[] = (model.look?.view.linkFaults ?? []).length > 0 ? [{ kind: 'heal' }] : [];
  if (stopped.length > 0) orders.push({ kind: 'resume', nodes: stopped });
  if (down.length > 0) orders.push({ kind: 'restart', nodes: down });
  const answers = await Promise.all(orders.map((each) => operator.order(each)));
  say(answers.join('; ') || 'What is away comes back by itself.');
}

function choose(next: Drill | undefined): void {
  drill = next;
  changes.propose(undefined);
  stage.isCutting = next !== undefined && operator.mayOrder;
  show();
}

function say(text: string): void {
  answer = text;
  show();
  setTimeout(() => {
    if (answer === text) answer = '';
  }, ANSWER_MS);
}

async function enter(name: string, password: string): Promise<void> {
  await player.enter({ name, password }, stage.middle);
  if (!player.isIn) return;
  if (!hasMaps()) return stage.focusStreets();
  follow(player.player);
  maps.focus();
}

/** By a player of this tab's own, where nobody has logged in yet. */
async function callAsPlayer(call: string, args: unknown): Promise<Outcome<unknown>> {
  if (!player.isIn) {
    const random = Array.from(crypto.getRandomValues(new Uint8Array(TESTER_BYTES)), (byte) => byte.toString(36)).join(
      '',
    );
    await player.enter({ name: `tester-${random.slice(0, 4)}`, password: random }, stage.middle);
  }
  return player.ask(call, args);
}

/** By his number here, by his name in the world. */
function find(whom: string): void {
  const name = whom.trim();
  const number = Number(name.replace(/^player\s+/i, ''));
  if (name === '') return;
  if (Number.isSafeInteger(number)) went({ name, player: number });
  else stream.ask({ find: name });
}

function went({ name, player: found }: Pick<PlayerFound, 'name' | 'player'>): void {
  if (found !== null && found > 0 && hasMaps()) return follow(found);
  const isThere = found !== null && stage.find(found);
  if (!isThere) say(found === null ? `Nobody is called ${name}.` : `${name} is not in the world now.`);
}

/** At most once a frame, however much changed. */
function show(): void {
  if (isShowing || panels === null) return;
  isShowing = true;
  requestAnimationFrame(() => {
    isShowing = false;
    try {
      draw(panels);
    } catch (cause) {
      if (replay === undefined) throw cause;
      goNow();
      unreadable(cause);
    }
  });
}

/** One function for ever: another one would read the columns again. */
const askRows = (question: SupportQuestion): Promise<SupportAnswer | undefined> => operator.ask(question);

function featuresShown(regions: readonly string[]): FeaturesProps {
  const counts = countsIn(shown.look?.audits ?? []);
  return {
    tables,
    mayLook: operator.mayOrder,
    regions,
    counts,
    ask: askRows,
    caller: player.isIn ? player.name : '',
    onCall: callAsPlayer,
  };
}

function playShown(): PlayProps {
  return {
    player,
    town: hasMaps() ? undefined : nearestTown({ lat: stage.middle.lat / UNITS, lon: stage.middle.lon / UNITS }),
    chosen,
    calls: shown.facts?.calls ?? [],
    land: model.land?.parcels ?? [],
    hasStock,
    nameOf,
    onEnter: (name, password) => void enter(name, password),
  };
}

function drillsShown(regions: readonly string[]): DrillProps {
  const { facts, look } = shown;
  const realms = look?.view.realms?.filter(({ nodes }) => nodes.length > 0);
  return {
    hasGlobe: facts?.hasMaps !== true,
    isPast: replay !== undefined,
    hasServers: facts?.isOneProcess !== true,
    view: look?.view,
    centres: realms?.map(({ realm: name, nodes }) => ({ name, nodes })) ?? centresOf(facts?.nodes ?? [], regions),
    drill,
    mayOrder: operator.mayOrder,
    answer,
    onDrill: choose,
    onOrder: (asked) => (operator.mayOrder ? void order(asked) : choose('cut')),
    onPart: part,
    onMend: () => (operator.mayOrder ? void mend() : choose('cut')),
    onKey(key) {
      operator.useKey(key);
      choose(drill);
    },
  };
}

function growthShown(): GrowthProps {
  const isFixed = replay !== undefined || shown.facts?.isOneProcess === true;
  return {
    onPropose: isFixed ? undefined : (proposal) => (operator.mayOrder ? changes.propose(proposal) : choose('cut')),
    onShowZone: shown.facts?.hasMaps === true ? undefined : (zone) => stage.showZone(zone),
  };
}

function mapsShown(): MapNotesProps | undefined {
  if (shown.facts?.hasMaps !== true || showsRealms(shown.facts)) return undefined;
  return { stage: maps, isPast: replay !== undefined, nameOf, consoleAddress: shown.facts.console };
}

function themed(): void {
  stage.themed();
  maps.themed();
  realmStage.themed();
}

function draw(into: Element): void {
  const { facts } = shown;
  const nowMs = replay?.atMs ?? Date.now();
  const [fromMs, toMs] =
    replay === undefined || replay.story === lately
      ? [Date.now() - SPAN_MS, Date.now()]
      : [replay.story.fromMs, replay.story.toMs];
  const regions = facts?.regions.map(({ name }) => name) ?? [];
  const marks = realmMarks(shown.look?.view.realms ?? [], facts?.nodes ?? []);
  realmStage.show(marks);
  render(
    <Page
      model={shown}
      nowMs={nowMs}
      tab={tab}
      time={{
        happenings: replay === undefined || replay.story === lately ? model.happenings : shown.happenings,
        fromMs,
        toMs,
        atMs: nowMs,
        title: replay === undefined || replay.story === lately ? undefined : replay.story.title,
        onSeek: goTo,
        onSave: saveStory,
        onOpen: (file) => void openStory(file),
      }}
      replay={
        replay && { speed: replay.speed, onRun: (speed) => replay?.run(speed), onNow: isStoryAlone ? undefined : goNow }
      }
      drills={drillsShown(regions)}
      maps={mapsShown()}
      realms={facts?.realms && { marks, chosen: realm, onChoose: chooseRealm }}
      growth={growthShown()}
      changes={changes}
      features={featuresShown(regions)}
      play={playShown()}
      onTab={(next) => {
        tab = next;
        show();
      }}
      onTheme={() => {
        switchTheme();
        themed();
      }}
      onFind={find}
    />,
    into,
  );
}

followTheme(themed);
if (isStoryAlone) void fetch('story.jsonl').then(openStory);
addEventListener('keydown', (event) => {
  if (event.key === 'Escape') choose(undefined);
  const isForWalking = event.target instanceof HTMLElement && event.target.closest('#lens, #map') !== null;
  if (isForWalking && player.key(event.key, true)) event.preventDefault();
});
// A browser doesn't load a page again for an address that differs only behind its `#`.
addEventListener('hashchange', () => {
  operator.takeKeyFromAddress();
  choose(drill);
});
addEventListener('keyup', ({ key }) => player.key(key, false));
addEventListener('blur', () => player.rest());
addEventListener('pagehide', () => player.store());
// What is old grows older also while nobody tells anything.
setInterval(show, 1_000);
show();
