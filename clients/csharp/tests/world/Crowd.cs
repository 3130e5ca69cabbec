// Many players in one process walk in circles and give each other gold and items, while an operator causes faults.
//
// Each player keeps books of the gifts that were answered as done. In the end the world must agree with these books to the last coin.
using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Linq;
using System.Threading.Tasks;
using static BlueMarble.Tests.Program;

namespace BlueMarble.Tests
{
    internal sealed class Crowd
    {
        private const double MetresPerSecond = 3;
        private const double CircleMetres = 20;
        private const int GiftEveryMs = 500;
        private static readonly Place Paris = Place.FromDegrees(48.8566, 2.3522);

        private readonly int _count;
        private readonly string[] _faults;
        private readonly string[] _gateways;
        private readonly List<Bot> _bots = new List<Bot>();
        private readonly List<double> _giftMs = new List<double>();
        private readonly Random _chance = new Random(1);
        private readonly Stopwatch _clock = Stopwatch.StartNew();
        private int _reconnections;
        private int _corrections;
        private bool _isOver;

        /// <summary>`faults` are handed to the operator, one after the other. Between two of them every player gives something.</summary>
        public Crowd(int count, string[] faults, string[] gateways)
        {
            _count = count;
            _faults = faults;
            _gateways = gateways;
        }

        public Task Run() => Test(_count + " players trade and walk, and the world agrees with the books of each", async () =>
        {
            _bots.AddRange(await Task.WhenAll(Enumerable.Range(0, _count).Select(Enter)));
            Task walking = Walk();
            await Until("all see each other", AllSeeEachOther);
            double beganMs = _clock.Elapsed.TotalMilliseconds;
            TimeSpan spent = Process.GetCurrentProcess().TotalProcessorTime;
            Task trading = Task.WhenAll(_bots.Select(Trade));
            foreach (string fault in _faults)
            {
                await Operator(fault);
                int[] before = _bots.Select(bot => bot.Gifts).ToArray();
                await Until("all give again", () => trading.IsCompleted || _bots.All(bot => bot.Gifts > before[bot.Index]));
            }
            await Until("all see each other again", AllSeeEachOther);
            double seconds = (_clock.Elapsed.TotalMilliseconds - beganMs) / 1000;
            spent = Process.GetCurrentProcess().TotalProcessorTime - spent;
            _isOver = true;
            await Task.WhenAll(trading, walking);
            foreach (Bot bot in _bots)
            {
                JsonValue held = (await bot.Client.CallAsync("holdings.mine")).OrThrow();
                Equal(bot.Gold, held["gold"].AsLong);
                Equal(string.Join(",", bot.Items.OrderBy(item => item)), string.Join(",", ItemsIn(held).OrderBy(item => item)));
            }
            _giftMs.Sort();
            Console.WriteLine("figures " + JsonValue.Object().With("seconds", seconds).With("gifts", _giftMs.Count).With("reconnections", _reconnections)
                .With("corrections", _corrections).With("medianMs", _giftMs[_giftMs.Count / 2]).With("p99Ms", _giftMs[_giftMs.Count * 99 / 100]).With("longestMs", _giftMs.Last())
                .With("cores", spent.TotalSeconds / seconds).With("residentBytes", Process.GetCurrentProcess().WorkingSet64).With("gold", _bots.Sum(bot => bot.Gold)));
        });

        private static List<long> ItemsIn(JsonValue held) => held["items"].ToList(item => item["id"].AsLong);

        private bool AllSeeEachOther() => _bots.All(bot => _bots.All(other => other == bot || bot.Client.Position.Others.Find(other.Client.Player) != null));

        private async Task<Bot> Enter(int index)
        {
            int first = index % _gateways.Length;
            var bot = new Bot { Index = index, Client = await Player(_gateways.Skip(first).Concat(_gateways.Take(first)).ToArray(), "bot-" + index) };
            JsonValue held = (await bot.Client.CallAsync("holdings.mine")).OrThrow();
            bot.Gold = held["gold"].AsLong;
            bot.Items = ItemsIn(held);
            bot.Client.StateChanged += state => _reconnections += state == ClientState.Ready ? 1 : 0;
            bot.Client.Position.Corrected += correction => _corrections++;
            return bot;
        }

        private Place PlaceOf(Bot bot)
        {
            double angle = bot.Index + _clock.Elapsed.TotalSeconds * MetresPerSecond / CircleMetres;
            return Paris.Offset(bot.Index % 10 * 5 + CircleMetres * Math.Cos(angle), bot.Index / 10 * 5 + CircleMetres * Math.Sin(angle));
        }

        private async Task Walk()
        {
            await Task.WhenAll(_bots.Select(async bot => (await bot.Client.Position.EnterAsync(PlaceOf(bot))).OrThrow()));
            for (; !_isOver; await Task.Yield())
            {
                foreach (Bot bot in _bots) bot.Client.Position.MoveTo(PlaceOf(bot));
            }
        }

        private async Task Trade(Bot bot)
        {
            while (!_isOver)
            {
                await Task.Delay(_chance.Next(2 * GiftEveryMs));
                Bot to = _bots[(bot.Index + _chance.Next(1, _count)) % _count];
                long gold = Math.Min(bot.Gold, _chance.Next(1, 10));
                long[] items = bot.Items.Take(_chance.Next(2)).ToArray();
                double askedMs = _clock.Elapsed.TotalMilliseconds;
                var gave = await bot.Client.CallAsync("trade.give", Gift(to.Client.Player, gold, items));
                if (gave.Reason == "nothing-given") continue;
                gave.OrThrow();
                _giftMs.Add(_clock.Elapsed.TotalMilliseconds - askedMs);
                bot.Gifts++;
                bot.Gold -= gold;
                to.Gold += gold;
                bot.Items.RemoveAll(items.Contains);
                to.Items.AddRange(items);
            }
        }

        private sealed class Bot
        {
            public int Index;
            public Client Client;
            public long Gold;
            public List<long> Items;
            public int Gifts;
        }
    }
}
