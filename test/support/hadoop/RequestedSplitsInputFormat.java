import java.io.IOException;
import org.apache.hadoop.mapred.InputSplit;
import org.apache.hadoop.mapred.JobConf;
import org.apache.hadoop.mapred.TextInputFormat;

/**
 * Splits text on the local runner as TextInputFormat does on YARN. The size of a split depends on
 * mapreduce.job.maps, which the local runner resets to 1, so this class reads a copy of that property.
 */
public class RequestedSplitsInputFormat extends TextInputFormat {
  @Override
  public InputSplit[] getSplits(JobConf job, int maps) throws IOException {
    return super.getSplits(job, job.getInt("requested.mapreduce.job.maps", maps));
  }
}
