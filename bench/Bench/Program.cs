using System.CommandLine;
using ShardConsole.Bench;

var all = new RootCommand("Benchmarks: bench/run NAME [options]. Each prints a table and a line RESULT.")
{
    FirstLoopBench.Create(),
    PeakBench.Create(),
    OrdinaryBench.Create(),
    ShardConsole.Bench.RealSize.RealSizeBench.Create(),
    ShardConsole.Bench.Control.ControlBench.Create(),
    ShardConsole.Bench.Weeks.WeeksBench.Create(),
    ScaleBench.Create(),
    TruthBench.Create(),
    WatchBench.Create(),
    ThroughputBench.Create(),
    CollectionsBench.Create(),
    AppsBench.Create(),
    ReshardBench.Create(),
    KeysBench.Create(),
    FailoverBench.Create(),
    SoakBench.Create(),
    StartBench.Create(),
    IdleBench.Create(),
    MemoryBench.Create(),
    GossipBench.Create(),
    ShardConsole.Bench.Scale.ControlPlaneBench.Create(),
    ShardConsole.Bench.Scale.ImportBench.Create(),
    ForecastBench.Create(),
    ShardConsole.Bench.Accuracy.AccuracyBench.Create(),
    ShardConsole.Bench.Ablation.AblationBench.Create(),
    CycleBench.Create(),
    IrregularBench.Create(),
    ScoreBench.Create(),
    TimelineBench.Create(),
    EventBench.Create(),
    PatternBench.Create(),
    PlanBench.Create(),
    GroupCommit.Create(),
    SegmentTables.Create(),
    PriorLearning.Create(),
};
try
{
    return await all.Parse(args.Length == 0 ? ["--help"] : args).InvokeAsync();
}
finally
{
    Peer.RemoveFolder();
}
