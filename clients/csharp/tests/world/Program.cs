// Runs C# tests for the TypeScript test that starts this program with real servers.
//
// It prints one line for each thing that happens: `ok SENTENCE`, `failed SENTENCE`, `figures JSON`, `end now`, or `do WORDS`. For the last,
// the TypeScript side acts as an operator, and then writes one line back.
using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Linq;
using System.Threading.Tasks;

namespace BlueMarble.Tests
{
    internal static class Program
    {
        // No machine is that slow: it only ends a broken test.
        public const int PatienceMs = 240000;
        public const string Password = "correct horse";

        /// <summary>These are pumped in every frame.</summary>
        public static readonly List<Client> Pumped = new List<Client>();

        private static bool _hasFailed;

        public static Client NewClient(string[] gateways, ClientOptions options = null)
        {
            options = options ?? new ClientOptions();
            options.DeadlineMs = options.UnavailableMs = PatienceMs;
            var client = new Client(options, gateways);
            Pumped.Add(client);
            return client;
        }

        public static async Task<Client> Player(string[] gateways, string name)
        {
            Client client = NewClient(gateways);
            (await client.EnterAsync(name, Password, new EnterOptions { InLine = place => { } })).OrThrow();
            return client;
        }

        public static JsonValue Gift(long to, long gold, params long[] items) =>
            JsonValue.Object().With("to", to).With("gold", gold).With("items", JsonValue.List<long>(items, item => item));

        public static async Task Test(string sentence, Func<Task> run)
        {
            try
            {
                await run();
                Console.WriteLine("ok " + sentence);
            }
            catch (Exception error)
            {
                _hasFailed = true;
                Console.WriteLine("failed " + sentence + "\t" + (JsonValue)error.ToString());
            }
            foreach (Client client in Pumped) client.Dispose();
            Pumped.Clear();
        }

        /// <summary>A test that pumps by itself.</summary>
        public static Task Check(string sentence, Action run) => Test(sentence, () =>
        {
            run();
            return Task.CompletedTask;
        });

        public static void Equal<T>(T expected, T actual)
        {
            if (!EqualityComparer<T>.Default.Equals(expected, actual)) throw new Exception("expected " + expected + ", and got " + actual);
        }

        public static void Contains(string part, string text) => Equal(part, text != null && text.Contains(part) ? part : text);

        public static async Task Until(string what, Func<bool> holds)
        {
            for (var watch = Stopwatch.StartNew(); !holds(); await Task.Yield())
            {
                if (watch.ElapsedMilliseconds > PatienceMs) throw new Exception("waited in vain until " + what);
            }
        }

        public static Task<string> Operator(string words)
        {
            Console.WriteLine("do " + words);
            return Task.Run(() => Console.ReadLine());
        }

        private static int Main(string[] words)
        {
            TaskScheduler.UnobservedTaskException += (sender, unseen) => Console.WriteLine("failed no task hides an exception\t" + (JsonValue)unseen.Exception.ToString());
            Client.Run(async () =>
            {
                Task suite = Suite(words[0], words.Skip(1).ToArray());
                for (; !suite.IsCompleted; await Task.Yield())
                {
                    for (int at = 0; at < Pumped.Count; at++) Pumped[at].Pump();
                }
                await suite;
            });
            GC.Collect();
            GC.WaitForPendingFinalizers();
            Console.WriteLine("end now");
            return _hasFailed ? 1 : 0;
        }

        private static Task Suite(string name, string[] words)
        {
            switch (name)
            {
                case "world": return new WorldTests(words).Run();
                case "sockets": return SocketTests.Run(words[0], words[1], words[2]);
                case "lists": return ListTests.Run();
                case "players": return PlayerTests.Run();
                case "characters": return CharacterTests.Run(words);
                case "realms": return new RealmTests(words[0]).Run();
                case "garbage": return Garbage.Run(words[0], words[1]);
                default: return new Crowd(int.Parse(words[0]), words[1].Split(','), words.Skip(2).ToArray()).Run();
            }
        }
    }
}
