using ShardConsole.EndToEnd.Harness;
using Xunit.Sdk;
using Xunit.v3;

// Four clusters at a time: most tests wait for elections, gossip and disks.
// Some run alone, after all others: a cluster beside them would change the load that they plan for, or hold a leader up for so long that another is elected, which nobody planned.
[assembly: Parallelization(Mode = ParallelMode.All, MaxThreads = 4)]
[assembly: TestCollectionOrderer(typeof(LongTestsFirst))]
