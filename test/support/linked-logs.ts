// Two regions, the economy and the guilds as shipped, and the events that go between them when the test says so.
import { seedTopology } from '../../src/services/topology/topology.ts';
import { surroundingsOf } from '../../src/services/topology/surroundings.ts';
import { chat } from '../../src/stock/chat.ts';
import { crafting } from '../../src/demo/crafting.ts';
import { freight } from '../../src/demo/freight.ts';
import { guilds } from '../../src/stock/guilds.ts';
import { holdings } from '../../src/system/holdings.ts';
import { names } from '../../src/system/names.ts';
import { stash } from '../../src/demo/stash.ts';
import { trade } from '../../src/system/trade.ts';
import { AskedGroup } from './asked-group.ts';
import { LogLinks } from './log-links.ts';

export const ECONOMY = 2;
export const GUILD = 3;
export const EU = 103;
export const ASIA = 104;

export class LinkedLogs extends LogLinks {
  readonly economy: AskedGroup;
  readonly guild: AskedGroup;
  readonly eu: AskedGroup;
  readonly asia: AskedGroup;

  constructor(machineOf?: ConstructorParameters<typeof AskedGroup>[2]) {
    const topology = seedTopology({ world: 'linked' });
    const regional = [chat, crafting, stash];
    const log = (number: number, features: AskedGroup['features']): AskedGroup =>
      new AskedGroup(features, surroundingsOf(topology, number), machineOf);
    const [economy, guild] = [log(ECONOMY, [holdings, trade, freight]), log(GUILD, [names, guilds])];
    const [eu, asia] = [log(EU, regional), log(ASIA, regional)];
    super(
      new Map([
        [ECONOMY, economy],
        [GUILD, guild],
        [EU, eu],
        [ASIA, asia],
      ]),
    );
    this.economy = economy;
    this.guild = guild;
    this.eu = eu;
    this.asia = asia;
  }
}
